// Which kinds of data each route shows. The node says which were written, and `freshness.ts` then reads these routes again.

import type { Route } from "./routes";

/** Rights and names come from the configuration, and a merge or an erasure reaches every feature. */
const ALWAYS = ["configuration", "customer-data"];

const CALLS = ["calls", "call-links", "customer", "transcripts"];
const CAMPAIGNS = ["campaign", "follow-up", "sales", "jobs", "customer"];
const CONVERSATIONS = ["conversation", "fax", "outbox", "channel-status", "customer", "orders"];
const CUSTOMERS = ["customer", "call-links", "jobs"];
const KNOWLEDGE = ["article", "jobs"];
const WORKFORCE = ["workforce"];

/**
 * By the start of the path; the longest counts. A topic stands for all that begin with it, and the first is the route's own.
 * A route that is not listed depends on everything.
 */
const TOPICS: Record<string, string[] | undefined> = {
  "/api-keys": ["api-keys"],
  "/articles": KNOWLEDGE,
  "/attendance": [...WORKFORCE, "calls"],
  "/call-pages": [],
  "/callbacks": CALLS,
  "/calls": CALLS,
  "/calls/{id}/customer": ["call-links", "customer"],
  "/campaigns": CAMPAIGNS,
  "/cdrs": CALLS,
  "/configuration": ["configuration", "prompts"],
  "/conversations": CONVERSATIONS,
  "/customer-fields": [],
  "/customers": CUSTOMERS,
  "/customers/{id}/opt-outs": undefined,
  "/customers/{id}/timeline": undefined,
  "/flows": [],
  "/inbox": ["conversation"],
  "/jobs": ["jobs"],
  "/knowledge": KNOWLEDGE,
  "/learning": ["learning", "article", "quality"],
  "/libraries": KNOWLEDGE,
  "/messages": [...CALLS, "mailbox"],
  "/names": [],
  "/numbers": [],
  "/orders": ["orders", "customer", "outbox", "jobs", "sales"],
  "/prompts": ["prompts"],
  "/quality": ["quality", "learning", "transcripts"],
  "/recordings": ["transcripts", "calls"],
  "/recordings/{id}/summary": ["transcripts"],
  "/recordings/{id}/transcript": ["transcripts"],
  "/sales": ["sales", "orders", "customer", "jobs"],
  "/shifts": WORKFORCE,
  "/team": ["calls"],
  "/team/former": [],
  "/webhook": ["webhooks", "outbox"],
};

const STARTS = Object.keys(TOPICS).toSorted((a, b) => b.length - a.length);

/** Undefined stands for all. */
export function topicsOf(route: Route): string[] | undefined {
  const path = route.slice(route.indexOf("/"));
  return TOPICS[STARTS.find((start) => path.startsWith(start)) ?? ""];
}

export function dependsOn(route: Route, topic: string): boolean {
  const topics = topicsOf(route);
  return !topics || [...topics, ...ALWAYS].some((one) => topic.startsWith(one));
}

/** Whether a write to one route may change the answer of another. */
export function affects(write: Route, read: Route): boolean {
  const written = topicsOf(write)?.[0];
  return written === undefined || dependsOn(read, written);
}
