// The first run: what the centre is, what it starts with, and HTTPS.

import { Alert, Button, Radio } from "antd";
import { type ReactElement, useState } from "react";
import { Navigate } from "react-router";
import { useFilters } from "../address";
import { loadBranding } from "../branding";
import { useDesk, useText } from "../context";
import { type Explained, errorText, sentence } from "../errors";
import { FormNotice, useForm } from "../form";
import { useNames } from "../names";
import { Wrong } from "../orders/parts";
import { Head, Hint, Sheet } from "../parts";
import { useRead } from "../read";
import { Cancelled } from "../refused";
import type { Call } from "../routes";
import { numberingOf } from "./countries";
import { Fields, Row } from "./field";
import { firstRun, hasOnlySamples } from "./first-run";
import { HttpsSetup } from "./https/setup";
import { useCatalog } from "./objects";
import { useSave } from "./save";
import { useSchema } from "./schema";
import type { Entry } from "./types";

const ASKED = ["name", "language", "numbering", "time_zone"];
const INSTALL_TIMEOUT_MS = 300_000;

export default function Welcome(): ReactElement {
  const { t, language } = useText();
  const [{ step }, filter] = useFilters();
  const [left, setLeft] = useState<Explained[]>([]);
  if (!useCatalog().centre["setting_up"]) return <Navigate replace to="/admin" />;
  function done(notes: Explained[]): void {
    setLeft(notes);
    filter({ step: "https" }, { replace: true });
  }
  return (
    <div className="admin-welcome">
      <Head title={t(step ? "welcomeHttps" : "welcomeTitle")}>
        <Hint>{t("welcomeStep", { step: step ? 2 : 1 })}</Hint>
      </Head>
      {step ? (
        <div className="stack">
          {left.length > 0 && (
            <Alert
              type="info"
              title={t("welcomeLeft")}
              description={
                <ul className="admin-bullets">
                  {left.map((note) => (
                    <li key={note.message}>{sentence(errorText(language, note))}</li>
                  ))}
                </ul>
              }
            />
          )}
          <HttpsSetup next="#/admin" />
          <a href="#/admin">{t("welcomeSkip")}</a>
        </div>
      ) : (
        <Basics done={done} />
      )}
    </div>
  );
}

function Basics({ done }: { done: (left: Explained[]) => void }): ReactElement {
  const { t, language, setLanguage } = useText();
  const [{ api }, catalog, schema, name, { save }] = [
    useDesk(),
    useCatalog(),
    useSchema("centre"),
    useNames(),
    useSave(),
  ];
  const solutions = useRead("GET /solutions", {});
  const time_zone = Intl.DateTimeFormat().resolvedOptions().timeZone;
  const saved: Entry = {
    language,
    time_zone,
    ...(time_zone === "Asia/Shanghai" && { numbering: numberingOf("CN") }),
    ...catalog.centre,
  };
  const form = useForm({ name: "admin.welcome", saved, outlivesTab: true });
  const centre = form.value;
  const isFresh = hasOnlySamples(catalog);
  const [start, setStart] = useState(isFresh ? "empty" : "keep");
  const [isTried, setTried] = useState(false);
  const empty = ASKED.filter((key) => !centre[key]);

  function change(next: Entry): void {
    if (next["language"] !== centre["language"]) setLanguage(next["language"] === "zh" ? "zh" : "en");
    form.set(next);
  }
  async function install(_: Entry, call: Call): Promise<void> {
    setTried(true);
    if (empty.length > 0 || !(await save((now) => firstRun(now, centre, start === "keep"), { isConfirmed: true })))
      throw new Cancelled();
    const isSolution = start !== "empty" && start !== "keep";
    const left = isSolution
      ? (await call("POST /solutions/{id}/install", { path: { id: start } }, { timeoutMs: INSTALL_TIMEOUT_MS })).left
      : [];
    await loadBranding(api);
    done(left);
  }
  const starts = [
    ...(isFresh ? [["empty", t("welcomeEmpty"), t("welcomeEmptyHint")]] : []),
    ...(solutions.answer?.items ?? []).map((one) => [
      one.id,
      name.of(one),
      name.of({ name: one.summary, name_zh: one.summary_zh }),
    ]),
    ["keep", t("welcomeKeep"), t(isFresh ? "welcomeKeepHint" : "welcomeKeepOwn")],
  ];
  return (
    <Sheet>
      <div className="stack">
        <Fields
          of="centre"
          only={ASKED}
          schema={schema}
          value={centre}
          change={change}
          missing={ASKED}
          faults={Object.fromEntries(isTried ? empty.map((key) => [key, [t("isNeeded")]]) : [])}
        />
        <Row label={t("welcomeStart")}>
          <Wrong error={solutions.error} />
          <Radio.Group aria-label={t("welcomeStart")} value={start} onChange={({ target }) => setStart(target.value)}>
            <div className="admin-cards">
              {starts.map(([value, name, summary]) => (
                <Radio key={value} value={value}>
                  <b>{name}</b>
                  <div className="soft small">{summary}</div>
                </Radio>
              ))}
            </div>
          </Radio.Group>
        </Row>
        <FormNotice form={form} />
        <Button
          className="admin-continue"
          type="primary"
          size="large"
          loading={form.isBusy}
          onClick={() => form.submit(install)}
        >
          {t("welcomeContinue")}
        </Button>
      </div>
    </Sheet>
  );
}
