// Imports a file of numbers: previews it whenever an option changes, runs the job, and hands back the skipped rows.

import { Alert, Button, Input, Spin, Upload } from "antd";
import { type ReactElement, type ReactNode, useEffect, useId, useState } from "react";

import { Refused } from "../../api";
import { useDesk, useText } from "../../context";
import { saveAs } from "../../customers/save";
import { wrong } from "../../desk";
import { follow, JOBS, type Job } from "../../jobs/follow";
import { JobProgress } from "../../jobs/progress";
import { newId, useWork } from "../../orders/asking";
import { Sheet } from "../../parts";
import { refresh } from "../../query";
import { CAMPAIGNS } from "../api";

const FILE_MIB_MAX = 64;

/** The server may wait ten minutes for another file, and check this one for ten more. */
const WITHIN_MS = 1_260_000;

/** A preview waits for the typing to stop. */
const PAUSE_MS = 400;

interface Report {
  job?: number | null;
  problems: string[];
  skipped_csv?: string | null;
}

export interface Import<R> {
  file: File | undefined;
  choose: (file: File) => void;
  /** Of the preview, and then of the import. */
  report: R | undefined;
  isDone: boolean;
  isBusy: boolean;
  job: Job | undefined;
  error: unknown;
  /** Imports the file. `counted` puts the job's result into the report. */
  run: (more: Record<string, string>, counted: (report: R, result: unknown) => R) => void;
}

/** `path` is the route with the options that change the preview. */
export function useImport<R extends Report>(path: string): Import<R> {
  const { api } = useDesk();
  const { t } = useText();
  const [file, setFile] = useState<File>();
  const [answer, setAnswer] = useState<{ file: File; path: string; report?: R; error?: unknown; isDone?: boolean }>();
  const [job, setJob] = useState<Job>();
  const { isBusy, does } = useWork();
  const isTooLarge = (file?.size ?? 0) > FILE_MIB_MAX * 2 ** 20;

  useEffect(() => {
    if (!file || isTooLarge) return;
    let isWanted = true;
    const timer = setTimeout(async () => {
      const asked = api.ask<R>(`${path}&dry_run=true`, { method: "POST", body: file, within: WITHIN_MS });
      const outcome = await asked.then(
        (report) => ({ report }),
        (error: unknown) => ({ error }),
      );
      if (isWanted) setAnswer({ file, path, ...outcome });
    }, PAUSE_MS);
    return () => {
      isWanted = false;
      clearTimeout(timer);
    };
  }, [api, file, isTooLarge, path]);

  const shown = answer && answer.file === file && answer.path === path ? answer : undefined;

  const run: Import<R>["run"] = (more, counted) =>
    does(async () => {
      if (!shown) return;
      const query = new URLSearchParams({ ...more, background: "true", command: newId() });
      try {
        const report = await api.ask<R>(`${path}&${query}`, { method: "POST", body: shown.file, within: WITHIN_MS });
        const ended = await follow(api, await api.ask<Job>(`${JOBS}/${report.job}`), setJob);
        if (ended.state !== "done")
          throw ended.state === "failed" && ended.error ? new Refused(ended.error) : new Error(t("jobWasCancelled"));
        setAnswer({ file: shown.file, path, report: counted(report, ended.result), isDone: true });
      } catch (error) {
        setAnswer({ ...shown, error });
      }
      setJob(undefined);
      await refresh(CAMPAIGNS);
    });

  const error = isTooLarge ? t("planFileTooLarge", { limit: FILE_MIB_MAX }) : shown?.error;
  return { file, choose: setFile, report: shown?.report, isDone: shown?.isDone ?? false, isBusy, job, error, run };
}

interface ChooserProps {
  of: Omit<Import<Report>, "run">;
  hint: string;
  /** The options, which are shown once there is a file. */
  children: ReactNode;
}

export function Chooser({ of, hint, children }: ChooserProps): ReactElement {
  const { t } = useText();
  const { file, choose, report, isDone, isBusy, job, error } = of;
  function take(chosen: File): boolean {
    choose(chosen);
    // The component must not send it.
    return false;
  }
  return (
    <>
      <Upload.Dragger accept=".csv,.tsv,.txt,.xlsx" showUploadList={false} beforeUpload={take} disabled={isBusy}>
        <b>{file && !isDone ? file.name : t(isDone ? "planAnotherFile" : "importFile")}</b>
        <div className="soft">{hint}</div>
      </Upload.Dragger>
      {file && !isDone && (
        <fieldset className="plan-group plan-fields" disabled={isBusy}>
          {children}
        </fieldset>
      )}
      {file && !report && !error && (
        <div className="row" role="status">
          <Spin size="small" /> {t("planChecking")}
        </div>
      )}
      {job && <JobProgress job={job} />}
      {error ? <Alert type="error" showIcon title={wrong(error)} /> : null}
    </>
  );
}

interface OptionProps {
  label: string;
  help?: string;
  value: string;
  change: (value: string) => void;
}

export function TextOption({ label, help, value, change }: OptionProps): ReactElement {
  const id = useId();
  return (
    <div className="plan-field">
      <label htmlFor={id}>{label}</label>
      <Input id={id} autoComplete="off" value={value} onChange={(event) => change(event.target.value)} />
      {help && <div className="soft small">{help}</div>}
    </div>
  );
}

export function Skipped({ report: { problems, skipped_csv } }: { report: Report }): ReactElement | null {
  const { t } = useText();
  if (problems.length === 0) return null;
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
