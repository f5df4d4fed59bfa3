// A rule set's hours, holidays, caps and regions as lines of text. Pure.

import type { Http } from "tandem-client";

import type { Text } from "../../context";

/** The keys of the weekdays, with their names. */
export function weekdays(language: string, weekday: "short" | "long" = "short"): [key: string, name: string][] {
  const names = new Intl.DateTimeFormat(language, { weekday });
  // 1 January 2024 was a Monday.
  return ["mon", "tue", "wed", "thu", "fri", "sat", "sun"].map((key, place) => [
    key,
    names.format(new Date(2024, 0, 1 + place)),
  ]);
}

export function hourLines({ language }: Text, hours: Http.CallingRules["hours"] = {}): string[] {
  return weekdays(language).flatMap(([key, name]) => (hours[key] ? `${name} ${hours[key]}` : []));
}

export function holidayLines({ t }: Text, holidays: Http.CallingHoliday[] = []): string[] {
  return holidays.map(({ date, name, hours }) => [date, name, hours || t("planNoCalls")].filter(Boolean).join(" · "));
}

export function capLines({ t }: Text, caps: Http.AttemptCap[] = []): string[] {
  return caps.map(({ attempts, days }) => t("ruleCap", { attempts, days }));
}

export function regionLines(text: Text, regional: Http.RegionalRules[] = []): string[] {
  return regional.map(({ regions = [], hours, holidays, caps, needs_consent }) => {
    const consent = needs_consent ? [text.t("ruleRegionConsent")] : [];
    const parts = [consent, hourLines(text, hours), holidayLines(text, holidays), capLines(text, caps)];
    return `${regions.join(", ")}: ${parts.flat().join("; ")}`;
  });
}
