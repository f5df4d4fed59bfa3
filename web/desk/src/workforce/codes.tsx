// Shift codes: the dialog that edits them, and the import's question about words that are not codes yet.

import { Button, Input, Select } from "antd";
import { type ReactElement, useState } from "react";
import type { Http } from "tandem-client";

import { useText } from "../context";
import { useWork } from "../orders/asking";
import { Wrong } from "../orders/parts";
import { Sheet } from "../parts";
import { SaveDialog } from "../sales/parts";
import { useSendTo } from "../send";
import { SHIFTS } from "./shift-dialog";
import { KINDS } from "./week";

type Draft = Partial<Http.ShiftCode> & { name: string };

const isComplete = ({ kind, start, end }: Draft): boolean => Boolean(kind === "shift" ? start && end : kind);

function Meaning({ code, change }: { code: Draft; change: (code: Draft) => void }): ReactElement {
  const { t } = useText();
  const time = (field: "start" | "end", label: string): ReactElement => (
    <Input
      type="time"
      className="shift-time"
      aria-label={`${label}, ${code.name}`}
      value={code[field] ?? ""}
      onChange={(event) => change({ ...code, [field]: event.target.value })}
    />
  );
  return (
    <>
      <Select<Http.ShiftCodeKind>
        className="shift-time"
        aria-label={`${t("shiftCodeMeaning")}, ${code.name}`}
        placeholder={t("shiftCodeMeaning")}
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
  const send = useSendTo(SHIFTS);
  const [before] = useState<Draft[]>(codes);
  const [drafts, setDrafts] = useState(before);
  // Only what was edited is sent, so that a colleague's changes stay.
  const save = (): Promise<unknown> =>
    send("POST", "codes", {
      remove: before.filter((code) => !drafts.includes(code)).map(({ name }) => name),
      add: drafts.filter((code) => !before.includes(code)),
    });
  return (
    <SaveDialog title={t("shiftCodes")} width={760} close={close} save={save}>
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
          <Button onClick={() => setDrafts(drafts.toSpliced(at, 1))}>{t("shiftCodeRemove")}</Button>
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
  const send = useSendTo(SHIFTS);
  const { isBusy, error, does } = useWork();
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
        <Wrong error={error} />
        <div>
          <Button
            type="primary"
            loading={isBusy}
            disabled={add.length === 0}
            onClick={() => does(() => send("POST", "codes", { add }).then(saved))}
          >
            {t("shiftWordsSave")}
          </Button>
        </div>
      </div>
    </Sheet>
  );
}
