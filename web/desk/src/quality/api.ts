// The paths of quality inspection, and the names that its pages show.

import type { Change, Http } from "tandem-client";

import { useDesk } from "../context";
import type { Colour } from "../frame/theme";
import { nameIn } from "../house";
import type { Option } from "../inbox/settings/fields";
import { type Fetched, useGet } from "../query";
import { isAtLeast } from "../rights";
import { useShown } from "../shown";
import type { Key } from "../text";

export const QUALITY = "/api/v1/quality";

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

export const isOfQuality = ({ subject }: Change): boolean => subject === "quality";

export function useQuality<T>(path: string | undefined): Fetched<T> {
  return useGet<T>(path && `${QUALITY}/${path}`, { after: isOfQuality });
}

export interface Choices {
  isReviewer: boolean;
  known: Http.QualityChoices | undefined;
  nameOf: (person: string | null | undefined) => string;
  people: Option[];
  reviewers: Option[];
  queues: Option[];
  courses: Option[];
}

export function optionsOf(names: Record<string, string> = {}): Option[] {
  return Object.entries(names).map(([value, label]) => ({ value, label }));
}

export function useChoices(): Choices {
  const { person, directory } = useDesk();
  const house = useShown(directory.house);
  const known = useGet<Http.QualityChoices>(`${QUALITY}/choices`).answer;
  const names = Object.fromEntries((known?.staff.people ?? []).map(({ id, name }) => [id, name]));
  const people = optionsOf(names);
  return {
    isReviewer: isAtLeast(person, "supervisor", "quality"),
    known,
    nameOf: (id) => (id ? (names[id] ?? nameIn(house, id)) : "–"),
    people,
    reviewers: people.filter(({ value }) => known?.reviewers.includes(value)),
    queues: optionsOf(known?.staff.queues),
    courses: optionsOf(known?.courses),
  };
}
