// The details of an audit entry in words. The node keeps them as a short text for programs, which it may have cut. Pure.

import type { Http } from "tandem-client";

import { describe } from "../admin/describe";
import { type Catalog, WHOLE } from "../admin/objects";
import { word, wordOf } from "../admin/words";
import { KINDS } from "../jobs/kinds";
import { type Language, say } from "../text";
import { KEYS, nameOf, ROUTES } from "./names";

/** An export cannot wait for names that are looked up one by one, so all are at hand. The catalog has removed things too. */
export interface Known {
  language: Language;
  catalog: Catalog;
  campaigns: { number: number; name: string }[];
}

/** What the first word is the id of, by area and action. */
const SUBJECTS: [RegExp, string][] = [
  [/^system (end-sessions|reset-\S+|create-password-link|(not-)?ready|sign-out|supervise|take-over)$/, "agent"],
  [/^(conversation (begin|call|notify)|fax send)$/, "channel"],
  [/^campaigns (change|draft|approved|running|paused|finished|release|\S+-consent-value)$/, "campaign"],
  [/^follow-up (add-source|preview|set-notice)$/, "campaign"],
];
const SECTIONS: Record<string, string> = { people: "agent", teams: "team", queues: "queue" };
const PAIR = /(?:^| )(\w+)=((?:"(?:\\.|[^"\\])*(?:"|\\?$)|[^ "])*)/g;

export function detailsOf(
  known: Known,
  { area, action, about }: Pick<Http.AuditEntry, "area" | "action" | "about">,
): string {
  const { language, catalog } = known;
  const join = (...parts: string[]): string => parts.filter(Boolean).join(" · ");
  const pairs = (kind: string, text: string): string => pairsOf(known, kind, text);
  const title = (kind: string, id: string): string =>
    kind === "campaign"
      ? (known.campaigns.find((one) => String(one.number) === id)?.name ?? `#${id}`)
      : catalog.title(kind, id);
  function object(kind: string, id?: string): string {
    const section = word(language, `section:${catalog.formKind(kind, id ?? "")}`);
    return !id || id === WHOLE ? section : section + say(language, "colon") + title(kind, id);
  }
  function request(method: string, path: string, rest: string): string {
    const [, first, second, third] = /^configuration\/(\w+)(?:\/([^/]+))?(?:\/([^/]+))?/.exec(path) ?? [];
    const [kind, id] = first === "objects" ? [second, third] : [SECTIONS[first ?? ""], second];
    const removed = method === "DELETE" || rest.endsWith(" removed") ? say(language, "removed") : "";
    if (kind && id && !id.startsWith("{")) return join(object(kind, decoded(id)), removed, pairs(kind, rest));
    if (rest && (first === "changes" || first === "test")) {
      const objects =
        rest
          .split(PAIR, 1)[0]
          ?.split(", ")
          .map((one) => one.split(" ")) ?? [];
      return join(...objects.map(([kind = "", id]) => object(kind, id)), removed, pairs(objects[0]?.[0] ?? "", rest));
    }
    const [start = ""] = path.split("/");
    const name = nameOf(ROUTES, start, language);
    // What a program has asked for is best said by its route.
    if (action === "request" || name === start) return `${method} /api/v1/${path} ${rest}`.trim();
    return join(name, removed, rest.split(PAIR, 1)[0] ?? "", pairs("", rest));
  }

  const text = about.replace(/(^| )revision=\d+/, "").trim();
  const [, method, path = "", rest = ""] = /^([A-Z]+) \/api\/v1\/(\S*) ?(.*)/s.exec(text) ?? [];
  if (area === "system" && method) return request(method, path, rest);
  if (action === "apply-groups") return pairs("agent", text);
  if (area === "workforce" && action.startsWith("plan"))
    return join(...text.split(" ").map((id) => title("agent", id)));
  const [head = "", ...others] = text.split(" ");
  const [, type] = /^#\d+ (\S+)$/.exec(text) ?? [];
  if (area === "orders" && type) return join(head, title("order_type", type));
  const job = area === "jobs" && KINDS[head];
  if (job) return join(say(language, job), others.join(" "));
  const kind = SUBJECTS.find(([pattern]) => pattern.test(`${area} ${action}`))?.[1];
  const tail = (text: string): string => join(text.split(PAIR, 1)[0] ?? "", pairs("", text));
  if (kind && head) return join(title(kind, head), tail(others.map((one) => nameOf(KEYS, one, language)).join(" ")));
  if (area === "api-keys" || area === "webhooks") return tail(text);
  // What somebody has searched for stays as it was typed.
  if (/search|export|list/.test(action)) return about;
  return text
    .replace(
      / of campaign (\d+)| to campaign (\d+)/g,
      (_, from, to) => (from ? " · " : " → ") + title("campaign", from ?? to),
    )
    .replace(/^(\S+) of (\S+)$/, (_, call, agent) => join(call, title("agent", agent)))
    .replace(/^(\S+) (?:in)?to (\d+)$/, "$1 → #$2")
    .replace(/^(?=[1-9]\d{0,6}( →|$))/, "#");
}

function decoded(id: string): string {
  try {
    return decodeURIComponent(id);
  } catch {
    return id;
  }
}

/** `key=value` pairs: the settings of an object of this kind, or other parameters without one. */
function pairsOf({ language, catalog }: Known, kind: string, text: string): string {
  const lines = [...text.matchAll(PAIR)].map(([, key = "", written = ""]) => {
    const { value, isCut } = parsed(written);
    const inner =
      kind === "reasons"
        ? kind
        : kind
          ? key
          : ({ owner: "+members", acts_for: "+members", agent: "+members", scopes: "permissions" }[key] ?? key);
    const isTime = !kind && ["from", "to"].includes(key) && typeof value === "number";
    const shown = isTime
      ? new Date(value).toLocaleString(language)
      : describe(language, catalog, kind, inner, { [inner]: value });
    const label = kind ? wordOf(language, kind, key) : word(language, nameOf(KEYS, key, language));
    return (key === "entries" ? "" : label + say(language, "colon")) + (isCut ? `${shown} …`.trim() : shown || "—");
  });
  return lines.join(say(language, "auditSeparator"));
}

/** Of JSON that was cut, the values that are whole. */
function parsed(text: string): { value: unknown; isCut: boolean } {
  let [closers, whole] = ["", "null"];
  for (const { 0: token, index } of text.matchAll(/"(?:\\.|[^"\\])*"?|[[\]{},]/g)) {
    if (token === ",") whole = text.slice(0, index) + closers;
    else if (token === "[" || token === "{") closers = (token === "[" ? "]" : "}") + closers;
    else if (token === "]" || token === "}") closers = closers.slice(1);
  }
  for (const json of /^[[{"]/.test(text) ? [text, whole] : [text]) {
    try {
      return { value: JSON.parse(json), isCut: json !== text };
    } catch {
      // It is plain text, or was cut.
    }
  }
  return { value: text, isCut: false };
}
