// For administrators: the jobs of the last 30 days, with their progress and errors.

import { Button, Table } from "antd";
import { type ReactElement, useEffect } from "react";

import { linkTo, useFilters } from "../address";
import { Refused } from "../api";
import { useDesk, useText } from "../context";
import { useShown } from "../desk";
import { nameIn } from "../house";
import { Wrong } from "../orders/parts";
import { Head, Hint, Mark, Sheet, Vacant, When } from "../parts";
import { useGet } from "../query";
import type { Page } from "../records";
import { isUnfinished, JOBS, type Job } from "./follow";
import { KINDS, STATES } from "./kinds";
import { JobProgress } from "./progress";
import { JobResult } from "./result";

/** Every request for the list is in the access log, so it is polled only while a job runs. */
const POLL_MS = 2_000;

const isOfJobs = ({ subject }: { subject: string }): boolean => subject === "jobs";

export default function JobsPage(): ReactElement {
  const { t } = useText();
  const house = useShown(useDesk().directory.house);
  const [{ after }, setFilters] = useFilters();
  const setAfter = (cursor?: string): void => setFilters({ after: cursor });
  const path = after ? `${JOBS}?${new URLSearchParams({ after })}` : JOBS;
  const { answer, error, again } = useGet<Page<Job>>(path, { after: isOfJobs });
  const isRunning = answer?.items.some(isUnfinished);
  useEffect(() => {
    const timer = isRunning ? setTimeout(again, POLL_MS) : undefined;
    return () => clearTimeout(timer);
  }, [isRunning, again]);
  const owner = (job: Job): string => (job.owner ? nameIn(house, job.owner) : t("jobSystem"));
  return (
    <>
      <Head title={t("jobs")}>
        {after && <Button onClick={() => setAfter(undefined)}>{t("jobsNewest")}</Button>}
        {answer?.next && <Button onClick={() => setAfter(answer.next ?? undefined)}>{t("jobsOlder")}</Button>}
      </Head>
      <Sheet data-testid="jobs">
        <Wrong error={error} />
        {answer?.items.length === 0 ? (
          <Vacant title={t("jobsNone")} hint={t("jobsHint")} />
        ) : (
          // biome-ignore lint/a11y/noNoninteractiveTabindex: a table that scrolls must be reachable by keyboard.
          <section className="wide" tabIndex={0} aria-label={t("jobs")}>
            <Table<Job>
              size="small"
              rowKey="id"
              pagination={false}
              style={{ minWidth: 640 }}
              loading={!answer && !error}
              dataSource={answer?.items ?? []}
              columns={[
                { title: t("job"), render: (_, job) => <Name job={job} /> },
                { title: t("jobOwner"), render: (_, job) => owner(job) },
                { title: t("jobStarted"), render: (_, job) => <When at={job.started} /> },
                { title: t("jobProgress"), width: "45%", render: (_, job) => <State job={job} /> },
              ]}
            />
          </section>
        )}
      </Sheet>
    </>
  );
}

function Name({ job }: { job: Job }): ReactElement {
  const { t } = useText();
  const kind = KINDS[job.kind];
  return (
    <>
      <Hint>#{job.id}</Hint> {kind ? t(kind) : job.kind}{" "}
      {job.kind === "customer-erasure" ? (
        <a href={`${linkTo.customer(job.about)}?erasure=${job.id}`}>{t("eraseReport")}</a>
      ) : (
        <Hint>{job.about}</Hint>
      )}
    </>
  );
}

function State({ job }: { job: Job }): ReactElement {
  const { t } = useText();
  if (isUnfinished(job)) return <JobProgress job={job} />;
  const tone = job.state === "done" ? "free" : job.state === "failed" ? "talks" : "away";
  return (
    <>
      <Mark tone={tone}>{t(STATES[job.state])}</Mark>
      <JobResult job={job} />
      <Wrong error={job.error && new Refused(job.error)} />
    </>
  );
}
