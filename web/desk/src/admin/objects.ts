// All objects of the configuration, in the shape that their forms edit.

import { createContext, useContext } from "react";
import type { Http } from "tandem-client";
import { UNCHANGED } from "../drafts";
import { type Choice, called, choicesFor, type Entries } from "./entries";
import { formOf, SIMPLE_FLOWS } from "./simple-flows";
import type { Entry, FlowFile } from "./types";
import { listIn } from "./values";

/** The id of a section that is stored as one object. */
export const WHOLE = "all";

/** Such sections that are lists. An entry's position serves as its id. */
export const LISTS = [
  "screen",
  "class",
  "retention",
  "call_limit",
  "second_factor",
  "agent_range",
  "web_origin",
  "call_page",
];

/** Such sections that are one form. */
export const SINGLES = ["centre", "reasons"];

export interface Item {
  id: string;
  version: number;
  value: Entry;
}

export const storedKind = (kind: string): string => (SIMPLE_FLOWS.includes(kind) ? "flow" : kind);

/** Nothing for a flow that does not have the shape of this kind. */
export function formValue(kind: string, object: Http.ObjectView): Entry | undefined {
  if (SIMPLE_FLOWS.includes(kind)) return formOf(kind, object.flow as FlowFile | undefined);
  if (kind === "centre") return (object.value["entries"] ?? {}) as Entry;
  if (kind === "reasons") return { reasons: object.value["entries"] };
  return { ...object.value, ...Object.fromEntries((object.secrets ?? []).map((key) => [key, UNCHANGED])) };
}

export class Catalog {
  readonly entries: Entries;
  readonly centre: Entry;
  private readonly byId: Map<string, Http.ObjectView>;
  private readonly items: Map<string, Item[]>;

  constructor(readonly kinds: Record<string, Http.ObjectView[]>) {
    this.byId = new Map(
      Object.entries(kinds).flatMap(([kind, all]) => all.map((one) => [`${kind}/${one.id}`, one] as const)),
    );
    this.items = new Map([...Object.keys(kinds), ...SIMPLE_FLOWS].map((kind) => [kind, this.read(kind)]));
    this.entries = Object.fromEntries([...this.items].map(([kind, all]) => [kind, all.map(({ value }) => value)]));
    this.centre = this.value("centre", WHOLE) ?? {};
  }

  private read(kind: string): Item[] {
    return (this.kinds[storedKind(kind)] ?? []).flatMap((object) => {
      const [{ id, version }, value] = [object, formValue(kind, object)];
      if (object.archived || !value) return [];
      if (!LISTS.includes(kind)) return { id, version, value };
      return listIn<Entry>(value, "entries").map((entry, at) => ({ id: String(at), version, value: entry }));
    });
  }

  /** Those that are in force. */
  all(kind: string): Item[] {
    return this.items.get(kind) ?? [];
  }

  /** Even an archived one. */
  stored(kind: string, id: string): Http.ObjectView | undefined {
    return this.byId.get(`${storedKind(kind)}/${id}`);
  }

  value(kind: string, id: string): Entry | undefined {
    if (LISTS.includes(kind) && id !== WHOLE) return this.all(kind)[Number(id)]?.value;
    const object = this.stored(kind, id);
    return object && !object.archived ? formValue(kind, object) : undefined;
  }

  /** The ids that a new object cannot get. */
  taken(kind: string): string[] {
    return (this.kinds[storedKind(kind)] ?? []).map(({ id }) => id);
  }

  title(kind: string, id: string): string {
    const object = this.stored(kind, id);
    return (object?.flow as FlowFile | undefined)?.title || called(kind, object?.value ?? {}) || id;
  }

  /** For an id in a message, whose kind is not known. */
  anyTitle(text: string): string {
    const id = text.replace(/^(queue|flow|person|voicemail):/, "");
    const names = new Set(
      Object.keys(this.kinds).flatMap((kind) => (this.stored(kind, id) ? this.title(kind, id) : [])),
    );
    return names.size === 1 && !/^\d+$/.test(id) ? [...names].join() : text;
  }

  /** For a flow, whether it is a menu or an announcement. */
  formKind(kind: string, id: string): string {
    return (kind === "flow" && SIMPLE_FLOWS.find((simple) => this.value(simple, id))) || kind;
  }

  link(kind: string, id: string): string {
    // Load tests use these, and they have no form.
    if (kind === "agent_range") return "#/admin/text";
    if (id === WHOLE && [...LISTS, ...SINGLES].includes(kind)) return `#/admin/${kind}`;
    return `#/admin/${this.formKind(kind, id)}/${encodeURIComponent(id)}${id === "new" ? "/edit" : ""}`;
  }

  options(kind: string): Choice[] {
    return this.all(kind).map(({ id }) => ({ value: id, label: this.title(kind, id) }));
  }

  /** What can be chosen for a key that refers to other objects. */
  readonly choices = (key: string): Choice[] | undefined =>
    ["flow", "waiting_flow", "after_flow"].includes(key) ? this.options("flow") : choicesFor(this.entries, key);
}

export const CatalogContext = createContext(new Catalog({}));

export function useCatalog(): Catalog {
  return useContext(CatalogContext);
}
