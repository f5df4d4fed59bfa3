// For administrators: the jobs of the last 30 days, with their progress and errors.

import { Button } from "antd";
import { type ReactElement, useState } from "react";

import { linkTo, useFilters } from "../address";
import { Refused } from "../api";
import { useText } from "../context";
import { useNames } from "../names";
import { Wrong } from "../orders/parts";
import { Head, Hint, Mark, Sheet, Vacant, When } from "../parts";
import { useRead } from "../read";
import { WideTable } from "../wide-table";
import { isUnfinished, type Job } from "./follow";
import { KINDS, STATES } from "./kinds";
import { JobProgress } from "./progress";
import { JobResult } from "./result";

/** Every request for the list is in the access log, so it is polled only while a job runs. */
const POLL_MS = 2_000;

export default function JobsPage(): ReactElement {
  const { t } = useText();
  const name = useNames();
  const [{ after }, setFilters] = useFilters();
  const setAfter = (cursor?: string): void => setFilters({ after: cursor });
  const [everyMs, setEveryMs] = useState<number>();
  const { answer, error } = useRead("GET /jobs", { query: { after: Number(after) || null } }, { everyMs });
  const needed = answer?.items.some(isUnfinished) ? POLL_MS : undefined;
  if (needed !== everyMs) setEveryMs(needed);
  const owner = (job: Job): string => (job.owner ? name("person", job.owner) : t("jobSystem"));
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
          <WideTable<Job>
            label={t("jobs")}
            rowKey="id"
            minWidth={640}
            loading={!answer && !error}
            dataSource={answer?.items ?? []}
            columns={[
              { title: t("job"), render: (_, job) => <Name job={job} /> },
              { title: t("jobOwner"), render: (_, job) => owner(job) },
              { title: t("jobStarted"), render: (_, job) => <When at={job.started} /> },
              { title: t("jobProgress"), width: "45%", render: (_, job) => <State job={job} /> },
            ]}
          />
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
        <About text={job.about} />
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

/** The node describes a campaign's job by the campaign's number. */
function About({ text }: { text: string }): ReactElement {
  const campaign = Number(/^campaign (\d+)/.exec(text)?.[1]);
  const { answer } = useRead("GET /campaigns/{campaign}", campaign ? { path: { campaign } } : undefined);
  return <Hint>{campaign ? answer?.settings.name : text}</Hint>;
}
