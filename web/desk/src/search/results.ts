// The hits of the global search, in the order in which they are shown. Pure.

import type { Http } from "tandem-client";

import { linkTo } from "../address";
import type { Key } from "../text";

function linkToLead(id: string): string {
  const [campaign = "", list = "", q = ""] = id.split("/");
  return `${linkTo.campaign(campaign)}/leads?${new URLSearchParams({ list, q })}`;
}

/** A call's recording has the call's id. That of a voicemail has a suffix. */
function linkToTranscript(id: string): string {
  return id.includes("-") ? `#/messages?${new URLSearchParams({ recording: id })}` : linkTo.call(id);
}

/** In the order of the groups. Articles come early, because the few that exist compete with years of records. */
export const KINDS: Record<string, { title: Key; link: (id: string) => string }> = {
  customer: { title: "customers", link: linkTo.customer },
  article: { title: "searchArticles", link: linkTo.article },
  order: { title: "orders", link: linkTo.order },
  conversation: { title: "searchConversations", link: linkTo.conversation },
  call: { title: "calls", link: linkTo.call },
  transcript: { title: "searchTranscripts", link: linkToTranscript },
  campaign: { title: "campaigns", link: linkTo.campaign },
  lead: { title: "planLeads", link: linkToLead },
  review: { title: "qaReviews", link: linkTo.review },
  report: { title: "reports", link: (id) => `#/reports/builder?saved=${id}` },
  course: { title: "searchCourses", link: (id) => `#/learning/courses/${id}` },
  setting: { title: "searchSettings", link: (address) => address },
  exam: { title: "exams", link: (id) => `#/learning/exams/${id}` },
};

export const titleOf = (kind: string): Key => KINDS[kind]?.title ?? "searchResults";

export interface Group {
  kind: string;
  hits: Http.SearchHit[];
  /** Whether the server has left some out. */
  isCut: boolean;
}

/** A group with the very number that was typed comes first, so that Enter opens that order or conversation. */
export function groupsOf(found: Http.FeatureHits[], text: string): Group[] {
  const groups = Object.keys(KINDS).flatMap((kind) => {
    const sources = found.filter(({ hits }) => hits.some((hit) => hit.kind === kind));
    const hits = sources.flatMap((source) => source.hits).filter((hit) => hit.kind === kind);
    return hits.length > 0 ? [{ kind, hits, isCut: sources.some((source) => source.has_more) }] : [];
  });
  const isExact = ({ hits }: Group): number => Number(hits[0]?.id === text.trim());
  return groups.sort((one, other) => isExact(other) - isExact(one));
}

/** Hits of each group while there are several. */
const HITS_BESIDE_OTHERS = 3;

/** The group of this kind alone, or else the first hits of each, so that none pushes the next out of sight. */
export function shownOf(groups: Group[], only: string | undefined): Group[] {
  if (only || groups.length < 2) return groups.filter(({ kind }) => kind === (only ?? kind));
  const cut = HITS_BESIDE_OTHERS;
  return groups.map(({ kind, hits, isCut }) => ({ kind, hits: hits.slice(0, cut), isCut: isCut || hits.length > cut }));
}

/** The kinds that each feature finds. */
const FEATURE_KINDS: Record<string, string[]> = {
  calls: ["call"],
  campaigns: ["campaign", "lead"],
  conversations: ["conversation"],
  customers: ["customer"],
  knowledge: ["article"],
  quality: ["review"],
  reports: ["report"],
  training: ["course", "exam"],
  transcripts: ["transcript"],
  "work-orders": ["order"],
};

export interface Missing {
  error: Http.ErrorBody;
  kinds: string[];
}

/** What could not be searched, grouped by the reason. A feature with unknown kinds stands for itself. */
export function missingOf(found: Http.FeatureHits[], isShown: (kind: string) => boolean): Missing[] {
  const missing = new Map<string, Missing>();
  for (const { feature, error } of found) {
    const kinds = (FEATURE_KINDS[feature] ?? [feature]).filter(isShown);
    if (!error || kinds.length === 0) continue;
    missing.set(error.message, { error, kinds: [...(missing.get(error.message)?.kinds ?? []), ...kinds] });
  }
  return [...missing.values()];
}
