// Whether publishing a draft deletes data that is kept today.

import type { Entry } from "./drafts";
import { type Entries, listOf } from "./entries";

/** The sections in which a limit on keeping data is new or lower. */
export function shortenedRetention(before: Entries, after: Entries): string[] {
  const rules = (entries: Entries, section: string): Entry[] =>
    section === "centre"
      ? [((entries["centre"] as Entry | undefined)?.["records"] ?? {}) as Entry]
      : listOf(entries, section);
  return ["centre", "retention", "channel", "order_type"].filter((section) =>
    rules(after, section).some((rule) => {
      const keys = section === "retention" ? ["queue", "disposition"] : ["id"];
      const old = rules(before, section).find((other) => keys.every((key) => other[key] === rule[key]));
      // A new channel or order type has nothing to delete.
      if (!old && section !== "retention") return false;
      return ["keep_days", "disk_mb_max"].some((key) => Number(rule[key] ?? Infinity) < Number(old?.[key] ?? Infinity));
    }),
  );
}
