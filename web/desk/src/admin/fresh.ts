// What a new entry begins with, so that most people can leave it as it is. Pure but for the passwords that it draws.

import { readable } from "./controls";
import type { Draft, Entry } from "./drafts";
import { idFrom } from "./entries";
import { idsOf, randomId } from "./identity";
import { ACCOUNT } from "./providers";

/** With the ids of what was removed, even in this draft. `own` is the id of the entry that asks. */
export const taken = (draft: Draft, section: string, own?: unknown): string[] => [...idsOf(draft.entries, section).filter((id) => id !== own), ...idsOf(draft.heldEntries, section), ...(draft.archived[section] ?? [])];

export function fresh(draft: Draft, section: string): Entry {
  const queues = idsOf(draft.entries, "queue");
  if (section === "agent") return { password: readable(), ...(queues.length === 1 ? { queues } : {}) };
  if (section === "calendar") {
    return { name: idFrom("office", taken(draft, section), "office"), zone: Intl.DateTimeFormat().resolvedOptions().timeZone, hours: { "mon-fri": ["09:00-17:00"] } };
  }
  if (section === "channel") return queues.length === 1 ? { queue: queues[0] } : {};
  if (section === "identity_provider") return { api_key_days: 30 };
  if (section === "screen") return { action: "deny" };
  if (section === "phone") return { name: idFrom("desk", taken(draft, section), "desk"), password: readable() };
  if (section === "trunk") return { name: idFrom("provider", taken(draft, section), "provider"), ...ACCOUNT.entry };
  return {};
}

/** Its name for the configuration, from what people call it; nothing where both are one, or it has one of its own. */
export function idOf(draft: Draft, section: string, entry: Entry): Entry {
  if (!["queue", "agent", "team", "custom_role", "order_type", "unit", "channel"].includes(section)) return {};
  const [name, otherwise] = [String(entry["name"] ?? "").trim(), randomId(section)];
  const id = idFrom(name, taken(draft, section), otherwise);
  return section === "agent" ? { id, login: id === otherwise && name ? name : undefined } : { id };
}
