// The appraisal of people and teams, with the two numbers behind each part. Agents see their own.

import "../staff.css";
import "./reports.css";

import { Alert, Button, Spin } from "antd";
import { type ReactElement, useState } from "react";
import type { Http } from "tandem-client";

import { useDesk, useText } from "../context";
import { ExportButton } from "../export-button";
import { useForm } from "../form";
import { NumberField } from "../inbox/settings/fields";
import { useNames } from "../names";
import { Wrong } from "../orders/parts";
import { Sheet, Vacant } from "../parts";
import { useRead } from "../read";
import { isAtLeast } from "../rights";
import { SaveDialog } from "../sales/parts";
import type { Key } from "../text";
import { zone } from "../workforce/week";
import { REPORT_READ } from "./builder/api";
import { type Period, periodOf } from "./figures";
import { written } from "./table";
import { workbook } from "./workbook";

const MINIMUM_HOURS = 4;

type Part = keyof Http.AppraisalRow["parts"];

const PARTS: [Part, title: Key, help: Key][] = [
  ["satisfaction", "rbSatisfaction", "appraisalSatisfactionHelp"],
  ["efficiency", "appraisalEfficiency", "appraisalEfficiencyHelp"],
  ["quality", "rbQuality", "appraisalQualityHelp"],
  ["exams", "exams", "appraisalExamsHelp"],
  ["attendance", "attendance", "appraisalAttendanceHelp"],
];

const short = (value: number): string => String(Math.round(value * 100) / 100);

function isPastMonth({ from, to }: Period): boolean {
  const month = periodOf("thisMonth", from);
  return month.from === from && month.to === to && to <= Date.now();
}

export function Appraisal({ span: { period } }: { span: { period: Period } }): ReactElement {
  const { t, language } = useText();
  const { person } = useDesk();
  const name = useNames();
  const mayEdit = isAtLeast(person, "supervisor", "reports");
  const [step, setStep] = useState<"close" | "reopen" | "weights">();
  const { from, to } = period;
  const { answer, error } = useRead("GET /reports/appraisal", { query: { from, to } }, REPORT_READ);
  if (!answer) return error ? <Wrong error={error} /> : <Spin />;
  const { formula, people, teams, names, team_names, closed } = answer;
  // In a centre without teams, the answer lacks the names of people who have left.
  const personOf = (id: string): string => names[id] ?? name("person", id);
  const hours = formula.minimum_hours ?? MINIMUM_HOURS;
  const tables = [
    { title: t("agent"), rows: people, nameOf: personOf },
    { title: t("team"), rows: teams, nameOf: (id: string) => team_names[id] ?? name("team", id) },
  ].filter(({ rows }) => rows.length > 0);

  async function excel(): Promise<Blob> {
    const figures = ["appraisalTotal" as const, ...PARTS.map(([, title]) => title)].map((key) => ({
      title: t(key),
      kind: "score" as const,
    }));
    const sheets = tables.map(({ title, rows, nameOf }) => ({
      name: title,
      columns: [{ title, kind: "text" as const }, ...figures],
      rows: rows.map(({ id, score, parts }) => [
        nameOf(id),
        score ?? undefined,
        ...PARTS.map(([part]) => parts[part].score ?? undefined),
      ]),
    }));
    return workbook(sheets);
  }
  const extra = (
    <>
      {mayEdit && !closed && <Button onClick={() => setStep("weights")}>{t("appraisalWeights")}</Button>}
      {answer.may_close && !closed && isPastMonth(period) && (
        <Button onClick={() => setStep("close")}>{t("appraisalClose")}</Button>
      )}
      {closed && isAtLeast(person, "administrator", "system") && (
        <Button onClick={() => setStep("reopen")}>{t("appraisalReopen")}</Button>
      )}
      <ExportButton name="appraisal" disabled={tables.length === 0} file={excel} />
    </>
  );
  return (
    <Sheet title={t("appraisal")} extra={extra} data-testid="appraisal">
      <div className="stack staff-page">
        {closed && (
          <Alert
            type="info"
            showIcon
            title={t("appraisalClosed", {
              by: personOf(closed.by),
              on: new Date(closed.at).toLocaleDateString(language),
            })}
          />
        )}
        {tables.length === 0 && <Vacant title={t("rbNothing")} hint={t("noCallsHint")} />}
        {tables.map(({ title, rows, nameOf }) => (
          // biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard has to scroll it
          <div key={title} className="wide" tabIndex={0}>
            <table className="list">
              <thead>
                <tr>
                  <th>{title}</th>
                  <th className="number">{t("appraisalTotal")}</th>
                  {PARTS.map(([part, title]) => (
                    <th key={part} className="number">
                      {t(title)}
                      <div>{t("qaWeightOf", { weight: formula.weights[part] })}</div>
                    </th>
                  ))}
                </tr>
              </thead>
              <tbody>
                {rows.map(({ id, score, parts, lacks_hours }) => (
                  <tr key={id}>
                    <th scope="row">{nameOf(id)}</th>
                    <td className="number">
                      <b>{written(score ?? undefined, "score")}</b>
                      {lacks_hours && <div className="soft small">{t("appraisalLacksHours", { hours })}</div>}
                    </td>
                    {PARTS.map(([part]) => (
                      <td key={part} className="number" data-part={part}>
                        {written(parts[part].score ?? undefined, "score")}
                        {parts[part].count > 0 && (
                          <div className="soft small">{`${short(parts[part].sum)} ÷ ${short(parts[part].count)}`}</div>
                        )}
                      </td>
                    ))}
                  </tr>
                ))}
              </tbody>
            </table>
          </div>
        ))}
        <dl className="formulas soft">
          {[["total", "appraisalTotal", "appraisalTotalHelp"] as const, ...PARTS].map(([part, title, help]) => (
            <div key={part}>
              <dt>{t(title)}</dt>
              <dd>{t(help, { target: formula.hourly_target })}</dd>
            </div>
          ))}
        </dl>
      </div>
      {step && step !== "weights" && (
        <SaveDialog
          title={t(step === "close" ? "appraisalClose" : "appraisalReopen")}
          close={() => setStep(undefined)}
          save={(call) => call(`POST /reports/appraisal/${step}`, { json: { from, to, zone: zone() } })}
        >
          <p>{t(step === "close" ? "appraisalCloseHint" : "appraisalReopenHint")}</p>
        </SaveDialog>
      )}
      {step === "weights" && <Weights saved={formula} close={() => setStep(undefined)} />}
    </Sheet>
  );
}

function Weights({ saved, close }: { saved: Http.AppraisalFormula; close: () => void }): ReactElement {
  const { t } = useText();
  const form = useForm({ name: "appraisal.weights", saved });
  const { value: json, change } = form;
  return (
    <SaveDialog
      title={t("appraisalWeights")}
      form={form}
      close={close}
      save={(call) => call("PUT /reports/appraisal", { json })}
    >
      <div className="staff-form">
        {PARTS.map(([part, title]) => (
          <NumberField
            key={part}
            label={t(title)}
            min={0}
            max={100}
            value={json.weights[part]}
            change={(weight) => change({ weights: { ...json.weights, [part]: weight ?? 0 } })}
          />
        ))}
        <NumberField
          label={t("appraisalTarget")}
          min={1}
          max={1_000}
          value={json.hourly_target || null}
          change={(target) => change({ hourly_target: target ?? 0 })}
        />
        <NumberField
          label={t("appraisalMinimum")}
          min={0}
          max={1_000}
          value={json.minimum_hours ?? MINIMUM_HOURS}
          change={(minimum) => change({ minimum_hours: minimum ?? 0 })}
        />
      </div>
    </SaveDialog>
  );
}
