// Starts a job by uploading a file, and follows it to its end at whichever node answers.

import { useState } from "react";
import type { ErrorBody } from "tandem-client";

import { type Api, Refused } from "../api";
import { useDesk, useText } from "../context";
import { codeOf, newId } from "../orders/asking";

export const JOBS = "/api/v1/jobs";

const POLL_MS = 500;

/** `JobView` in docs/openapi.json. */
export interface Job {
  id: number;
  kind: string;
  about: string;
  owner?: string;
  state: "running" | "undoing" | "done" | "failed" | "cancelled";
  done: number;
  total: number;
  can_cancel: boolean;
  started: number;
  result?: unknown;
  error?: ErrorBody;
}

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
      job = await api.ask<Job>(`${JOBS}/${job.id}`);
    } catch (error) {
      if (!["unavailable", "unknown"].includes(codeOf(error) ?? "")) throw error;
    }
  }
  return job;
}

interface Upload {
  /** The job, while it runs. */
  job: Job | undefined;
  /** Sends the file, and resolves with the job's result. `within` limits the upload, in milliseconds. */
  run: <T extends object>(path: string, body: Blob, within: number) => Promise<T>;
}

export function useJob(): Upload {
  const { api } = useDesk();
  const { t } = useText();
  const [job, setJob] = useState<Job>();

  async function run<T extends object>(path: string, body: Blob, within: number): Promise<T> {
    const url = `${path}${path.includes("?") ? "&" : "?"}background=true&command=${newId()}`;
    const answer = await api.ask<T | Job>(url, { method: "POST", body, within });
    // A dry run starts no job, and neither does a cluster that is not fully upgraded.
    if (!("can_cancel" in answer)) return answer;
    const ended = await follow(api, answer, setJob).finally(() => setJob(undefined));
    if (ended.state === "done") return ended.result as T;
    throw ended.state === "failed" && ended.error ? new Refused(ended.error) : new Error(t("jobWasCancelled"));
  }

  return { job, run };
}
