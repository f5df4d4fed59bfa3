// Asks the cluster whether a site may embed the phone.

/** The next node is asked too if the one before has not answered in this time. */
const STAGGER_MS = 400;
const ANSWER_WITHIN_MS = 5_000;

export interface Status {
  /** The node that answered. */
  server: string;
  isListed: boolean;
  version?: string;
  servers?: string[];
}

/** The first answer, or none if no node gives one. */
export async function askStatus(servers: string[], origin: string): Promise<Status | undefined> {
  let isAnswered = false;
  const answers = servers.map(async (server, place): Promise<Status> => {
    if (place > 0) await new Promise((resolve) => setTimeout(resolve, place * STAGGER_MS));
    if (isAnswered) throw new Error("another node has answered");
    const url = `${server}/embed/status?${new URLSearchParams({ origin })}`;
    const answer = await fetch(url, { signal: AbortSignal.timeout(ANSWER_WITHIN_MS) });
    if (!answer.ok && answer.status !== 403) throw new Error(`${server} answers ${answer.status}`);
    const body = await answer.json();
    isAnswered = true;
    return { ...body, server, isListed: answer.ok };
  });
  return Promise.any(answers).catch(() => undefined);
}
