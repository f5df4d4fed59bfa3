// Imports a file of numbers: runs the job after the preview, and hands back the skipped rows.

import { Alert, Button, Input, Radio, Upload } from "antd";
import { type ReactElement, type ReactNode, useId, useState } from "react";
import type { Http } from "tandem-client";
import { Refused } from "../../api";
import { useDesk, useText } from "../../context";
import { saveAs } from "../../customers/save";
import { errorText } from "../../errors";
import {
  type FileInput,
  IMPORT_WITHIN_MS,
  type Preview,
  type Previewed,
  SPREADSHEETS,
  type Spreadsheet,
  useSpreadsheet,
} from "../../imports/spreadsheet";
import { follow, type Job } from "../../jobs/follow";
import { JobProgress } from "../../jobs/progress";
import { Sheet } from "../../parts";
import type { Takes } from "../../routes";
import type { Key } from "../../text";
import { useWrite } from "../../write";
import { Labelled } from "../parts";

const FILE_MIB_MAX = 64;

interface Report extends Previewed {
  job?: number | null;
  problem_details: Http.RowProblem[];
  skipped_csv?: string | null;
}

export interface Import<R> {
  sheet: Spreadsheet<R>;
  /** Of the preview, and then of the import. */
  report: R | undefined;
  isDone: boolean;
  isBusy: boolean;
  job: Job | undefined;
  error: string | undefined;
  /** Imports the file. `counted` puts the job's result into the report. */
  run: (more: Record<string, string>, counted: (report: R, result: unknown) => R) => void;
}

type ImportRoute = "POST /campaigns/{campaign}/lists/import" | "POST /campaigns/do-not-call/import";

/** `given` has the options that change the preview. */
export function useImport<R extends ImportRoute>(route: R, given: FileInput<R>): Import<Preview<R>> {
  const { api } = useDesk();
  const { t } = useText();
  const sheet = useSpreadsheet(route, given, FILE_MIB_MAX);
  const { input } = sheet;
  const [tried, setTried] = useState<{ input: unknown; report?: Preview<R> }>();
  const [job, setJob] = useState<Job>();
  const { run: write, isBusy, error } = useWrite({ isInline: true });
  const shown = tried?.input === input ? tried : undefined;

  const run: Import<Preview<R>>["run"] = (more, counted) =>
    write(async (call) => {
      if (!input) return;
      setTried({ input });
      const query = { ...(input as Takes<ImportRoute>).query, ...more, background: true };
      const report = (await call(route, { ...input, query }, { timeoutMs: IMPORT_WITHIN_MS })) as Preview<R> & Report;
      const started = await call("GET /jobs/{job}", { path: { job: Number(report.job) } });
      const ended = await follow(api, started, setJob).finally(() => setJob(undefined));
      if (ended.state !== "done")
        throw ended.state === "failed" && ended.error ? new Refused(ended.error) : new Error(t("jobWasCancelled"));
      setTried({ input, report: counted(report, ended.result) });
    });

  const done = shown?.report;
  return { sheet, report: done ?? sheet.report, isDone: Boolean(done), isBusy, job, error: shown && error, run };
}

interface ChooserProps {
  of: Omit<Import<Report>, "run">;
  hint: string;
  /** The options, which are shown once there is a file. */
  children: ReactNode;
}

export function Chooser({ of, hint, children }: ChooserProps): ReactElement {
  const { t } = useText();
  const { isDone, isBusy, job, error } = of;
  const { file, choose } = of.sheet;
  function take(chosen: File): boolean {
    choose(chosen);
    // The component must not send it.
    return false;
  }
  return (
    <>
      <Upload.Dragger accept={SPREADSHEETS} showUploadList={false} beforeUpload={take} disabled={isBusy}>
        <b>{file && !isDone ? file.name : t(isDone ? "planAnotherFile" : "importFile")}</b>
        <div className="soft">{hint}</div>
      </Upload.Dragger>
      {file && !isDone && (
        <fieldset className="plan-group plan-fields" disabled={isBusy}>
          {children}
        </fieldset>
      )}
      {job && <JobProgress job={job} />}
      {error && <Alert type="error" showIcon title={error} />}
    </>
  );
}

interface OptionProps<T extends string = string> {
  label: string;
  help?: string;
  value: T;
  change: (value: T) => void;
}

export function TextOption({ label, help, value, change }: OptionProps): ReactElement {
  return (
    <Labelled label={label} help={help}>
      <Input autoComplete="off" value={value} onChange={(event) => change(event.target.value)} />
    </Labelled>
  );
}

/** `choices` has the text of each value. */
export function ChoiceOption<T extends string>({
  label,
  help,
  value,
  change,
  choices,
}: OptionProps<T> & { choices: Record<T, Key> }): ReactElement {
  const { t } = useText();
  const id = useId();
  const entries: [string, Key][] = Object.entries(choices);
  const options = entries.map(([value, key]) => ({ value, label: t(key) }));
  return (
    <div className="plan-field plan-long" role="radiogroup" aria-labelledby={id}>
      <span id={id}>{label}</span>
      <Radio.Group name={id} options={options} value={value} onChange={(event) => change(event.target.value)} />
      <div className="soft small">{help}</div>
    </div>
  );
}

export function Skipped({ report: { problem_details, skipped_csv } }: { report: Report }): ReactElement | null {
  const { t, language } = useText();
  // The preview of the file names the rows that are left out.
  const problems = problem_details
    .filter(({ is_skipped }) => !is_skipped)
    .map(({ line, error }) => t("planRowKept", { line, reason: errorText(language, error) }));
  if (problems.length === 0 && !skipped_csv) return null;
  const download = skipped_csv && (
    <Button size="small" onClick={() => saveAs(new Blob([skipped_csv], { type: "text/csv" }), "skipped.csv")}>
      {t("planSaveSkipped")}
    </Button>
  );
  return (
    <Sheet title={t("planProblems")} extra={download}>
      <div className="soft">{t("planProblemsHelp")}</div>
      <ul className="plan-notes">
        {[...new Set(problems)].map((problem) => (
          <li key={problem}>{problem}</li>
        ))}
      </ul>
    </Sheet>
  );
}
