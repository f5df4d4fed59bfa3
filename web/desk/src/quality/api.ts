// The words of quality inspection, and what its pages offer to choose.

import type { Http } from "tandem-client";

import { useDesk } from "../context";
import type { Colour } from "../frame/theme";
import type { Option } from "../inbox/settings/fields";
import { useNames } from "../names";
import { useRead } from "../read";
import { isAtLeast } from "../rights";
import type { Key } from "../text";

export const KINDS: Record<Http.ContactKind, Key> = {
  call: "qaCall",
  conversation: "qaConversation",
  order: "qaOrder",
};

export const REVIEW_STATES: Record<Http.QualityReviewState, [Key, Colour]> = {
  open: ["qaToScore", "rings"],
  scored: ["qaScored", "writes"],
  accepted: ["qaAccepted", "free"],
  appealed: ["qaAppealed", "held"],
  resolved: ["qaResolved", "free"],
  withdrawn: ["qaWithdrawn", "away"],
};

export const FINDING_STATES: Record<Http.FindingState, [Key, Colour]> = {
  open: ["qaUndecided", "rings"],
  unclear: ["qaUnclear", "held"],
  confirmed: ["qaConfirmed", "talks"],
  overruled: ["qaOverruled", "away"],
};

export interface Choices {
  isReviewer: boolean;
  known: Http.QualityChoices | undefined;
  nameOf: (person: string | null | undefined) => string;
  people: Option[];
  reviewers: Option[];
  queues: Option[];
  courses: Option[];
}

export function useChoices(): Choices {
  const { person } = useDesk();
  const name = useNames();
  const known = useRead("GET /quality/choices", {}).answer;
  const people = (known?.staff.people ?? []).map(({ id, name }) => ({ value: id, label: name }));
  return {
    isReviewer: isAtLeast(person, "supervisor", "quality"),
    known,
    nameOf: (id) => name("person", id) || "–",
    people,
    reviewers: people.filter(({ value }) => known?.reviewers.includes(value)),
    queues: Object.keys(known?.staff.queues ?? {}).map((value) => ({ value, label: name("queue", value) })),
    courses: Object.entries(known?.courses ?? {}).map(([value, label]) => ({ value, label })),
  };
}
