// Starts a job by uploading a file, and follows it to its end at whichever node answers.

import { useState } from "react";
import type { Http } from "tandem-client";

import type { Api } from "../api";
import { useDesk, useText } from "../context";
import { isTemporary, Refused } from "../refused";
import type { Gives, Route, Takes } from "../routes";

const POLL_MS = 500;

export type Job = Http.JobView;

export function isUnfinished({ state }: Job): boolean {
  return state === "running" || state === "undoing";
}

/** Reports the job's progress, and resolves with its last state. It outlasts a failover. */
export async function follow(api: Api, started: Job, report: (job: Job) => void): Promise<Job> {
  let job = started;
  while (isUnfinished(job)) {
    report(job);
    await new Promise((resolve) => setTimeout(resolve, POLL_MS));
    try {
      job = await api.call("GET /jobs/{job}", { path: { job: job.id } });
    } catch (error) {
      if (!isTemporary(error)) throw error;
    }
  }
  return job;
}

type Result<R extends Route> = Exclude<Gives<R>, Job>;

interface Upload {
  /** The job, while it runs. */
  job: Job | undefined;
  /** Calls a route with `background=true`, and resolves with its job's result. `timeoutMs` limits the upload. */
  run: <R extends Route>(route: R, input: Takes<R>, timeoutMs?: number) => Promise<Result<R>>;
}

export function useJob(): Upload {
  const { api } = useDesk();
  const { t } = useText();
  const [job, setJob] = useState<Job>();

  async function run<R extends Route>(route: R, input: Takes<R>, timeoutMs?: number): Promise<Result<R>> {
    const query = { ...(input as { query?: object }).query, background: true };
    const answer = (await api.call(route, { ...input, query }, { timeoutMs })) as object;
    // A dry run starts no job, and neither does a cluster that is not fully upgraded.
    if (!("can_cancel" in answer)) return answer as Result<R>;
    const ended = await follow(api, answer as Job, setJob).finally(() => setJob(undefined));
    if (ended.state === "done") return ended.result as Result<R>;
    throw ended.state === "failed" && ended.error ? new Refused(ended.error) : new Error(t("jobWasCancelled"));
  }

  return { job, run };
}
