// A change to many leads: its preview, its progress and its report.

import { Button, Modal, Spin } from "antd";
import { type ReactElement, type ReactNode, useState } from "react";
import type { Http } from "tandem-client";
import { Refused } from "../../api";
import { useDesk, useText } from "../../context";
import { follow, type Job } from "../../jobs/follow";
import { JobProgress } from "../../jobs/progress";
import { Wrong } from "../../orders/parts";
import { useRead } from "../../read";
import type { Call } from "../../routes";
import { useWrite } from "../../write";
import { ChangeReport } from "./report";

const TIMEOUT_MS = 120_000;

const CHANGE = "POST /campaigns/{campaign}/lead-changes";
const REMOVAL = "POST /campaigns/{campaign}/lists/{list}/removal";

export const ACTIONS = { reset: "leadsReset", move: "leadsMove", remove: "remove" } as const;

interface Props {
  action: Http.LeadAction;
  campaign: number;
  /** The list that is removed. */
  list?: number;
  /** None for the removal of a list, which also applies to an empty one. */
  change?: Http.LeadChange;
  /** Gets the report, if the change has ended. */
  close: (report?: Http.LeadChangeReport) => void;
  children: ReactNode;
}

export function ChangeDialog({ action, campaign, list = 0, change, close, children }: Props): ReactElement {
  const { api } = useDesk();
  const { t } = useText();
  const { run, isBusy, error } = useWrite({ isInline: true });
  const [job, setJob] = useState<Job>();
  const [report, setReport] = useState<Http.LeadChangeReport>();
  // A new list's name does not affect the preview, which may read a million leads.
  const json = change?.to?.name ? { ...change, to: { ...change.to, name: "" } } : change;
  const [path, query, options] = [{ campaign, list }, { dry_run: true }, { timeoutMs: TIMEOUT_MS, isFrozen: true }];
  const ofChange = useRead(CHANGE, json && { path, query, json }, options);
  const ofRemoval = useRead(REMOVAL, json ? undefined : { path, query }, options);
  const answer = ofChange.answer ?? ofRemoval.answer;
  const preview = answer && "changed" in answer ? answer : undefined;
  const unread = ofChange.error ?? ofRemoval.error;
  const canStart = preview && (!change || preview.changed + preview.unchecked > 0) && change?.to?.name !== "";

  async function start(call: Call): Promise<void> {
    const input = { path, query: { background: true } };
    const started = await (change ? call(CHANGE, { ...input, json: change }, options) : call(REMOVAL, input, options));
    const ended = await follow(api, started as Job, setJob).finally(() => setJob(undefined));
    if (ended.state !== "done") throw ended.error ? new Refused(ended.error) : new Error(t("leadsStopped"));
    setReport(ended.result as Http.LeadChangeReport);
  }
  const leave = (): void => close(report);
  const footer = report ? (
    <Button autoFocus type="primary" onClick={leave}>
      {t("done")}
    </Button>
  ) : (
    <>
      {!isBusy && <Button onClick={leave}>{t("cancel")}</Button>}
      <Button
        type="primary"
        danger={action === "remove"}
        disabled={!canStart}
        loading={isBusy}
        onClick={() => run(start)}
      >
        {t(ACTIONS[action])}
      </Button>
    </>
  );
  return (
    <Modal open title={t(ACTIONS[action])} footer={footer} mask={{ closable: false }} onCancel={leave}>
      <div className="stack">
        {report ? (
          <ChangeReport report={report} />
        ) : job ? (
          <JobProgress job={job} />
        ) : (
          <>
            {children}
            {preview ? <ChangeReport isPreview report={preview} /> : !unread && <Spin />}
          </>
        )}
        <Wrong error={error ?? unread} />
      </div>
    </Modal>
  );
}
