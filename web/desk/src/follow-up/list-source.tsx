// A list's source: what it reads, how far it is, and what fails.

import { Alert, Button } from "antd";
import type { ReactElement } from "react";
import type { Http } from "tandem-client";
import { AT_ONCE, POLLED } from "../campaigns/api";
import { Notes } from "../campaigns/parts";
import { useText } from "../context";
import { errorText, sentence } from "../errors";
import { When } from "../parts";
import { useRead } from "../read";
import type { Key } from "../text";
import { useWrite } from "../write";
import type { Kind } from "./api";

/** The name and the description of each kind. */
export const KINDS: Record<Kind, [Key, Key]> = {
  customers: ["customers", "sourceCustomersHelp"],
  "missed-calls": ["missedCalls", "sourceMissedHelp"],
  "work-orders": ["sourceOrders", "sourceOrdersHelp"],
  database: ["sourceDatabase", "sourceDatabaseHelp"],
};

export const SKIPS: Record<Http.RowSkipReason, Key> = {
  invalid: "sourceInvalid",
  duplicate: "sourceDuplicate",
  "already-in-campaign": "sourceInCampaign",
  "do-not-call": "sourceDoNotCall",
  finished: "sourceNeedsNoCall",
};

const STATES: Record<Http.SourceState, Key> = {
  reading: "sourceReading",
  watching: "sourceWatching",
  done: "sourceDone",
  stopped: "sourceStopped",
};

const DUTIES: Record<Http.SourceDuty, Key> = {
  read: "sourceReadFails",
  check: "sourceCheckFails",
  write: "sourceWriteFails",
};

/** Nothing for a list without a source. */
export function ListSource({ campaign, list }: { campaign: number; list: number }): ReactElement | null {
  const { t } = useText();
  const { run, isBusy } = useWrite();
  const { answer } = useRead("GET /campaigns/{campaign}/sources", { path: { campaign } }, POLLED);
  const status = answer?.sources.find((one) => one.list === list);
  if (!status) return null;
  const { source, state, read_ms, withdrawn, writes, errors } = status;
  const { from } = source;
  const seconds = source.every_seconds ?? 0;
  const isStopped = state === "stopped";
  const setStopped = (stopped: boolean): Promise<boolean> =>
    run((call) =>
      call("PUT /campaigns/{campaign}/sources/{list}", { path: { campaign, list }, json: { stopped } }, AT_ONCE),
    );
  const facts = [
    from.kind === "database" ? `${from.database} / ${from.schema}.${from.table}` : t(KINDS[from.kind][0]),
    state === "watching" && seconds % 60 === 0
      ? t("sourceWatchingMinutes", { minutes: seconds / 60 })
      : t(STATES[state], { seconds }),
    withdrawn > 0 && t("sourceWithdrawn", { count: withdrawn }),
    writes && t(from.kind === "database" ? "sourceWritten" : "sourceRated", { count: writes.written }),
    writes && writes.pending > 0 && t("sourcePending", { count: writes.pending }),
  ];
  return (
    <div className="source-status" data-testid="list-source">
      <div className="row small">
        <span>
          {t("sourceKind")}
          {t("colon")}
          {facts.filter(Boolean).join(" · ")}
        </span>
        {typeof read_ms === "number" && (
          <span className="soft">
            {t("sourceLastRead")} <When at={read_ms} />
          </span>
        )}
        {state !== "done" && (
          <Button size="small" disabled={isBusy} onClick={() => setStopped(!isStopped)}>
            {t(isStopped ? "sourceResume" : "sourceStop")}
          </Button>
        )}
        {!isStopped && (errors.length > 0 || (writes?.failed ?? 0) > 0) && (
          <Button size="small" disabled={isBusy} onClick={() => setStopped(false)}>
            {t("sourceRetry")}
          </Button>
        )}
      </div>
      <Failures status={status} />
      <Skipped status={status} />
    </div>
  );
}

function Failures({ status: { errors, writes } }: { status: Http.ListSourceStatus }): ReactElement {
  const { t, language } = useText();
  return (
    <>
      {errors.map(({ duty, error, since_ms }) => (
        <Alert
          key={duty}
          type="error"
          showIcon
          title={
            <>
              {t(DUTIES[duty])} (<When at={since_ms} />){t("colon")}
              {sentence(errorText(language, error))}
            </>
          }
        />
      ))}
      {writes && writes.failed > 0 && (
        <Alert
          type="error"
          showIcon
          title={t("sourceWritesFailed", { count: writes.failed })}
          description={
            <ul className="plan-notes">
              {[...writes.failures.entries()].map(([place, { key, error }]) => (
                <li key={place}>
                  {key}
                  {t("colon")}
                  {errorText(language, error)}
                </li>
              ))}
            </ul>
          }
        />
      )}
    </>
  );
}

function Skipped({ status }: { status: Http.ListSourceStatus }): ReactElement | null {
  const { t } = useText();
  const { rows = 0, loaded = 0 } = status.counts;
  if (status.notes.length === 0) return null;
  return (
    <details className="small">
      <summary>{t("sourceCounts", { rows, skipped: rows - loaded })}</summary>
      <Notes of={status} />
      {status.skipped.length > 0 && <div className="soft">{t("sourceLastSkipped")}</div>}
      <ul className="plan-notes soft">
        {[...status.skipped.entries()].map(([place, { key, reason }]) => (
          <li key={place}>
            {key ?? "–"}
            {t("colon")}
            {t(SKIPS[reason])}
          </li>
        ))}
      </ul>
    </details>
  );
}
