// A job's progress bar, with Cancel for as long as the job can be cancelled.

import { Button, Flex, Progress } from "antd";
import type { ReactElement } from "react";

import { Refused } from "../api";
import { useText } from "../context";
import { Wrong } from "../orders/parts";
import { useWrite } from "../write";
import type { Job } from "./follow";
import { STATES } from "./kinds";

export function JobProgress({ job }: { job: Job }): ReactElement {
  const { t } = useText();
  const { isBusy, error, run } = useWrite({ isInline: true });
  const percent = Math.floor((100 * job.done) / Math.max(1, job.total, job.done));
  const cancel = (): void => void run((call) => call("POST /jobs/{job}/cancel", { path: { job: job.id } }));
  return (
    <div data-testid="job-progress">
      <Flex gap={12} align="center">
        <span style={{ whiteSpace: "nowrap" }}>{t(STATES[job.state])}</span>
        <Progress aria-label={t("jobProgress")} percent={percent} status="active" style={{ minWidth: 120 }} />
        <Button disabled={!job.can_cancel} loading={isBusy} onClick={cancel}>
          {t("cancel")}
        </Button>
      </Flex>
      <Wrong error={error ?? (job.error && new Refused(job.error))} />
    </div>
  );
}
