// The filters of the Calls page, from its address to a condition of the API. Pure.

import type { Filters } from "../address";
import { periodIn } from "../reports/period-address";

/** The condition of docs/reference/records.md. */
export function conditionOf(filters: Filters): string {
  const typed = filters["number"]?.trim() ?? "";
  // Numbers are pasted with spaces and marks between their digits; names of lines have none.
  const number = /^[+\d(][\d\s()./-]*$/.test(typed) ? typed.replace("(0)", "").replace(/[^\d+]/g, "") : typed;
  const period = periodIn(filters, "always");
  const talkMs = Math.round(Number(filters["talk"]) * 1000);
  const all = [
    number && { any: [{ number }, { number: `${number}*` }] },
    ...["direction", "agent", "queue", "outcome", "disposition"].map((key) => filters[key] && { [key]: filters[key] }),
    period && { from: period.from },
    period && { to: period.to },
    talkMs > 0 && { talk_at_least_ms: talkMs },
  ];
  return JSON.stringify({ all: all.filter(Boolean) });
}
