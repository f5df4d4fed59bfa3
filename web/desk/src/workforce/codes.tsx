// Shift codes: the dialog that edits them, and the import's question about words that are not codes yet.

import { Button, Input, Select } from "antd";
import { type ReactElement, useState } from "react";
import type { Http } from "tandem-client";

import { useText } from "../context";
import { useForm } from "../form";
import { isSame } from "../merge";
import { Sheet } from "../parts";
import { SaveDialog } from "../sales/parts";
import { useWrite } from "../write";
import { KINDS } from "./week";

type Draft = Partial<Http.ShiftCode> & { name: string };

const isComplete = (code: Draft): code is Http.ShiftCode =>
  Boolean(code.kind === "shift" ? code.start && code.end : code.kind);

function Meaning({ code, change }: { code: Draft; change: (code: Http.ShiftCode) => void }): ReactElement {
  const { t } = useText();
  const time = (field: "start" | "end", label: string): ReactElement => (
    <Input
      type="time"
      className="shift-time"
      aria-label={`${label}, ${code.name}`}
      value={code[field] ?? ""}
      onChange={(event) => change({ ...code, kind: "shift", [field]: event.target.value })}
    />
  );
  return (
    <>
      <Select<Http.ShiftCodeKind>
        className="shift-time"
        aria-label={`${t("meaning")}, ${code.name}`}
        placeholder={t("meaning")}
        value={code.kind ?? null}
        options={Object.entries(KINDS).map(([value, label]) => ({ value, label: t(label) }))}
        onChange={(kind) => change({ name: code.name, kind })}
      />
      {code.kind === "shift" && time("start", t("shiftStart"))}
      {code.kind === "shift" && time("end", t("shiftEnd"))}
    </>
  );
}

export function CodesDialog({ codes, close }: { codes: Http.ShiftCode[]; close: () => void }): ReactElement {
  const { t } = useText();
  const form = useForm({ name: "shift-codes", saved: codes });
  const { value: drafts, set: setDrafts } = form;
  const without = (all: Http.ShiftCode[], others: Http.ShiftCode[]): Http.ShiftCode[] =>
    all.filter((code) => !others.some((other) => isSame(code, other)));
  const json = { remove: without(codes, drafts).map(({ name }) => name), add: without(drafts, codes) };
  return (
    <SaveDialog
      title={t("shiftCodes")}
      width={760}
      form={form}
      close={close}
      save={(call) => call("POST /shifts/codes", { json })}
    >
      <div className="soft small">{t("shiftCodesHint")}</div>
      {[...drafts.entries()].map(([at, code]) => (
        <div key={at} className="row">
          <Input
            className="staff-choice"
            aria-label={t("shiftCode")}
            placeholder={t("shiftCode")}
            maxLength={60}
            value={code.name}
            onChange={(event) => setDrafts(drafts.with(at, { ...code, name: event.target.value }))}
          />
          <Meaning code={code} change={(changed) => setDrafts(drafts.with(at, changed))} />
          <Button onClick={() => setDrafts(drafts.toSpliced(at, 1))}>{t("remove")}</Button>
        </div>
      ))}
      <div>
        <Button onClick={() => setDrafts([...drafts, { name: "", kind: "shift" }])}>{t("shiftCodeAdd")}</Button>
      </div>
    </SaveDialog>
  );
}

export function UnknownWords({ words, saved }: { words: string[]; saved: () => void }): ReactElement {
  const { t } = useText();
  const { isBusy, run } = useWrite();
  const [answers, setAnswers] = useState(new Map<string, Draft>());
  const drafts = words.map((name) => answers.get(name) ?? { name });
  const add = drafts.filter(isComplete);
  return (
    <Sheet title={t("shiftWordsUnknown")}>
      <div className="stack">
        <div className="soft small">{t("shiftWordsHint")}</div>
        {drafts.map((code) => (
          <div key={code.name} className="row">
            <b className="staff-choice staff-text">{code.name}</b>
            <Meaning code={code} change={(changed) => setAnswers(new Map(answers).set(code.name, changed))} />
          </div>
        ))}
        <div>
          <Button
            type="primary"
            loading={isBusy}
            disabled={add.length === 0}
            onClick={() => run((call) => call("POST /shifts/codes", { json: { add } }).then(saved))}
          >
            {t("shiftWordsSave")}
          </Button>
        </div>
      </div>
    </Sheet>
  );
}
