// What the form fills in by itself: the first values of a new object, its id, and a menu's greeting.

import type { Language } from "../text";
import { readable } from "./controls";
import { emergencyNumbers } from "./countries";
import { destinationName } from "./destinations";
import { idFrom, latinOf, nameKey } from "./entries";
import { idForLogin, loginOf, withLogin, withSafeScope } from "./identity";
import { ONLY_FOR } from "./layout";
import type { Catalog } from "./objects";
import { ACCOUNT } from "./providers";
import { greetingOf } from "./simple-flows";
import type { Entry } from "./types";
import { patched } from "./values";
import { word } from "./words";

/** The key with the name from which the id is made. */
export const NAMED_BY: Record<string, string> = {
  ...Object.fromEntries(
    "queue agent team custom_role order_type unit channel identity_provider menu announcement"
      .split(" ")
      .map((kind) => [kind, "name"]),
  ),
  trunk: "label",
  calendar: "label",
};

export function fresh(catalog: Catalog, kind: string, language: Language): Entry {
  const { centre } = catalog;
  const queues = catalog.all("queue").map(({ id }) => id);
  const free = (id: string): string => idFrom(id, catalog.taken(kind), id);
  const count = catalog.all(kind).length;
  const label = word(language, `first:${kind}`) + (count > 0 ? ` ${count + 1}` : "");
  const zone = centre["time_zone"] ?? Intl.DateTimeFormat().resolvedOptions().timeZone;
  const first: Record<string, Entry> = {
    agent: queues.length === 1 ? { queues } : {},
    calendar: { name: free("office"), label, zone, hours: { "mon-fri": ["09:00-17:00"] } },
    trunk: {
      name: free("provider"),
      label,
      ...ACCOUNT.entry,
      emergency_numbers: count > 0 ? null : emergencyNumbers(centre),
    },
    menu: { language: centre["language"] ?? language, options: [{ key: "1" }, { key: "2" }] },
    announcement: { language: centre["language"] ?? language },
    channel: queues.length === 1 ? { queue: queues[0] } : {},
    credential: { kind: "bearer" },
    screen: { action: "deny" },
    phone: { name: free("desk"), password: readable() },
    class: { name: count > 0 ? `vip-${count + 1}` : "vip" },
    template: { id: free("reply") },
  };
  return patched(first[kind] ?? (["capacity", "service", "partner"].includes(kind) ? { id: free(kind) } : {}), {});
}

function person(catalog: Catalog, before: Entry, typed: Entry, isNew: boolean): Entry {
  const suggested = ({ name = "" }: Entry): string => latinOf(String(name)) || String(name).replace(/\s/g, "");
  const isFollowing = isNew && typed["name"] !== before["name"] && loginOf(before) === suggested(before);
  const login = isFollowing ? suggested(typed) : String(typed["login"] ?? "");
  const id = isNew && login !== loginOf(before) ? idForLogin(login, catalog.taken("agent")) : before["id"];
  return withLogin({ ...withSafeScope(before, typed), id }, login);
}

/** The form after an edit, with what follows from that edit. */
export function completed(catalog: Catalog, kind: string, before: Entry, typed: Entry, isNew: boolean): Entry {
  if (kind === "agent") return person(catalog, before, typed, isNew);
  const [next, key] = [{ ...typed }, NAMED_BY[kind]];
  if (key && isNew && typed[key] !== before[key]) {
    next[nameKey(kind)] = idFrom(String(typed[key] ?? ""), catalog.taken(kind), kind);
  }
  if (kind === "credential") {
    for (const name of Object.keys(next))
      if ((ONLY_FOR[`credential.${name}`] ?? next["kind"]) !== next["kind"]) delete next[name];
  }
  if (kind === "number" && typed["number"] && typed["number"] !== before["number"])
    next["number"] = String(typed["number"])
      .normalize("NFKC")
      .replace(/[\s()]|(?<=^[+\d\s()-]{3,})-/g, "");
  const greeting = (form: Entry): unknown =>
    greetingOf(form, (to) => destinationName(form["language"] === "zh" ? "zh" : "en", catalog, to));
  if (kind === "menu" && [before, typed].every(({ prompts }) => prompts === greeting(before)))
    next["prompts"] = greeting(typed);
  return next;
}
