// The measures and dimensions of reports over all channels, and how they are fetched.

import { useMemo } from "react";
import type { Http } from "tandem-client";

import { useText } from "../../context";
import type { Kind } from "../../house";
import type { Option } from "../../inbox/settings/fields";
import { useNames } from "../../names";
import { type Read, useRead } from "../../read";
import type { Key } from "../../text";
import { zone } from "../../workforce/week";
import type { Measure, Period } from "../figures";

/** A report may take long, and nearly every write could change it. */
export const REPORT_READ = { timeoutMs: 70_000, throttleMs: 5_000 };

export const MEASURES: Record<Http.ReportMeasure, { title: Key; help: Key; kind: Measure<never>["kind"] }> = {
  contacts: { title: "rbContacts", help: "rbContactsHelp", kind: "count" },
  handled: { title: "rbHandled", help: "rbHandledHelp", kind: "count" },
  "handled-share": { title: "rbHandledShare", help: "rbHandledShareHelp", kind: "percent" },
  lost: { title: "rbLost", help: "rbLostHelp", kind: "count" },
  "lost-share": { title: "rbLostShare", help: "rbLostShareHelp", kind: "percent" },
  wait: { title: "rbWait", help: "rbWaitHelp", kind: "seconds" },
  "talk-total": { title: "rbTalkTotal", help: "talkTotalHelp", kind: "seconds" },
  talk: { title: "talkMean", help: "talkMeanHelp", kind: "seconds" },
  "in-time": { title: "rbInTime", help: "rbInTimeHelp", kind: "percent" },
  rated: { title: "rbRated", help: "rbRatedHelp", kind: "count" },
  satisfaction: { title: "rbSatisfaction", help: "rbSatisfactionHelp", kind: "score" },
  reviewed: { title: "rbReviewed", help: "rbReviewedHelp", kind: "count" },
  quality: { title: "rbQuality", help: "rbQualityHelp", kind: "score" },
  flagged: { title: "rbFlagged", help: "rbFlaggedHelp", kind: "count" },
  "handle-time": { title: "aht", help: "ahtHelp", kind: "seconds" },
  "transfer-share": { title: "rbTransferShare", help: "rbTransferShareHelp", kind: "percent" },
  "missed-offers": { title: "missedOffers", help: "missedOffersHelp", kind: "count" },
  resolution: { title: "rbResolution", help: "rbResolutionHelp", kind: "seconds" },
  "self-service": { title: "rbSelfService", help: "rbSelfServiceHelp", kind: "count" },
  "first-contact": { title: "rbFirstContact", help: "rbFirstContactHelp", kind: "percent" },
  "service-level": { title: "serviceLevel", help: "rbServiceLevelHelp", kind: "percent" },
  "business-wait": { title: "rbBusinessWait", help: "rbBusinessWaitHelp", kind: "seconds" },
  "business-resolution": { title: "rbBusinessResolution", help: "rbBusinessResolutionHelp", kind: "seconds" },
  offered: { title: "rbOffered", help: "rbOfferedHelp", kind: "count" },
  answered: { title: "rbAnswered", help: "rbAnsweredHelp", kind: "count" },
  abandoned: { title: "abandoned", help: "abandonedHelp", kind: "count" },
  "abandoned-share": { title: "abandonment", help: "abandonmentHelp", kind: "percent" },
  overflowed: { title: "flowedOut", help: "flowedOutHelp", kind: "count" },
  rejected: { title: "refused", help: "refusedHelp", kind: "count" },
  "hold-total": { title: "rbHoldTotal", help: "holdTotalHelp", kind: "seconds" },
  "wrap-up-total": { title: "rbWrapUpTotal", help: "wrapTotalHelp", kind: "seconds" },
  "other-talk-total": { title: "otherTalk", help: "otherTalkHelp", kind: "seconds" },
  "target-met": { title: "rbTargetMet", help: "rbTargetMetHelp", kind: "count" },
  "target-missed": { title: "rbTargetMissed", help: "rbTargetMissedHelp", kind: "count" },
  satisfied: { title: "rbSatisfied", help: "rbSatisfiedHelp", kind: "count" },
};

const DIMENSIONS: Record<string, Key> = {
  kind: "kind",
  channel: "channel",
  queue: "queue",
  agent: "agent",
  team: "team",
  outcome: "outcome",
  result: "rbResult",
  label: "rbLabel",
  unit: "rbUnit",
  area: "rbArea",
};

export type Definition = Http.ReportDefinition & { measures: Http.ReportMeasure[] };

/** The kind of configuration object behind a dimension, or behind the prefix of a channel's key. */
const KINDS: Record<string, Kind> = {
  agent: "person",
  queue: "queue",
  team: "team",
  unit: "unit",
  "conversation:": "channel",
  "order:": "order_type",
};

export interface ReportNames {
  dimensions: Option[];
  dimension: (name: string) => string;
  values: (dimension: string) => Option[];
  value: (dimension: string, key: string) => string;
  mailboxes: Option[];
}

/** Reports also have values that are no part of the configuration, such as outcomes, campaigns and labels. */
export function useReportNames(): ReportNames {
  const { t, language } = useText();
  const name = useNames();
  const { answer, error } = useRead("GET /reports/choices", { query: { language } }, REPORT_READ);
  const { names = {}, mailboxes = [] } = answer ?? {};
  const optionsOf = (dimension: string): Option[] =>
    Object.entries(names[dimension] ?? {}).map(([value, label]) => ({ value, label }));
  const fields = optionsOf("field").map(({ value, label }) => ({
    value: `field:${value}`,
    label: t("rbField", { name: label }),
  }));
  const dimensions = [...Object.entries(DIMENSIONS).map(([value, key]) => ({ value, label: t(key) })), ...fields];
  function value(dimension: string, key: string): string {
    if (key === "[confidential]") return t("rbConfidential");
    const known = names[dimension] ?? {};
    if (!key || Object.hasOwn(known, key)) return known[key] || t("rbNone");
    const prefix = dimension === "channel" ? key.slice(0, key.indexOf(":") + 1) : "";
    const kind = KINDS[prefix || dimension];
    if (kind) return name(kind, key.slice(prefix.length));
    return dimension === "result" ? name.result(key) : answer || error ? key : "…";
  }
  return {
    dimensions,
    dimension: (name) =>
      dimensions.find(({ value }) => value === name)?.label ?? t("rbField", { name: name.replace(/^field:/, "") }),
    values: (dimension) => [...optionsOf(dimension), { value: "", label: t("rbNone") }],
    value,
    mailboxes: mailboxes.map((id) => ({ value: id, label: name("channel", id) })),
  };
}

/** The result comes with its definition, which is the previous one while a new one is computed. */
export function useReport(wanted: Definition, { from, to }: Period): Read<Http.ReportResult> & { report: Definition } {
  const json = { report: wanted, from, to, zone: zone() };
  const read = useRead("POST /reports/run", { json }, { ...REPORT_READ, keepsPrevious: true });
  // biome-ignore lint/correctness/useExhaustiveDependencies: The definition changes only together with the result.
  const computed = useMemo(() => read.answer && wanted, [read.answer]);
  return { ...read, report: computed ?? wanted };
}

/** The address of the builder with this report. */
export function linkToBuilder(report: Definition, more: Record<string, string | undefined>): string {
  const given = Object.entries(more).filter((entry): entry is [string, string] => Boolean(entry[1]));
  return `#/reports/builder?${new URLSearchParams([...given, ["report", JSON.stringify(report)]])}`;
}

/** A report from an address, which anybody may have edited. The server checks the rest. */
export function definitionIn(text: string | undefined): Definition | undefined {
  try {
    const { measures, dimensions = [], filters = {}, grain, compare } = JSON.parse(text ?? "") as Definition;
    const isKnown = measures.every((measure) => Object.hasOwn(MEASURES, measure));
    const areLists = [dimensions, ...Object.values(filters)].every((list) =>
      list.every((text) => typeof text === "string"),
    );
    return isKnown && areLists
      ? { measures, dimensions, filters, grain: grain ?? null, compare: compare ?? null }
      : undefined;
  } catch {
    return undefined;
  }
}
