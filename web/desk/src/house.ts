// What the desk knows of colleagues, internal numbers and the names of other things. It never holds all of them.
//
// The node pushes what is always shown. Names are looked up by id when a page first needs them, and again when the node says
// that some have changed. Refuses to know people outside, whom the customers' page finds.

import type { Colleague, Http, QueueLoad, TeamFrame } from "tandem-client";

import { Refused, type Api } from "./api";
import { idsIn, pageLanguage, setNames, type Explained } from "./errors";
import type { Floor } from "./floor";
import { Shown } from "./shown";
import { say, type Language } from "./text";

export type { Colleague };
export type HouseNumber = Http.NumberView;

/** What the node pushes. */
export interface Team {
  colleagues: Colleague[];
  queues: Record<string, QueueLoad>;
  withoutPhone: string[];
}

/** A section of the configuration, a `person`, or a `number`, which is whatever can be dialled. */
export type Kind = "person" | "queue" | "team" | "number" | "flow" | "channel" | "unit" | "order_type" | (string & {});

export interface Named {
  id?: string;
  name?: string | null | undefined;
  name_zh?: string | null | undefined;
}

export interface Names {
  /** Also of what was removed. It is "…" while it loads, and empty without an id. A telephone number stays as it is. */
  (kind: Kind, id: string | null | undefined): string;
  /** The label of a call's result. One that an agent typed freely stays as it is. */
  result: (code: string | null | undefined, queue?: string | null) => string;
  /** The name of a thing in hand. */
  of: (thing: Named) => string;
  /** Waits for these names. A file or a notice needs that, because it is not drawn again when they arrive. */
  load: (ids: (string | null | undefined)[]) => Promise<void>;
}

/** Everything that one id stands for. */
interface Meanings {
  kinds: Record<string, Named | undefined>;
  /** By queue. */
  results: Record<string, string>;
}

type LiveNames = Pick<Floor, "agents" | "queues">;

/** The names that were looked up. It is replaced whenever more are known. */
export interface House {
  /** Looks an id up, unless that was done. There is nothing until the node has answered. */
  find: (id: string) => Meanings | undefined;
  load: Names["load"];
}

/** Some people and numbers, as a search found them. */
export interface Found {
  team: Colleague[];
  numbers: HouseNumber[];
}

const LOADING = "…";
const NOTHING: Meanings = { kinds: {}, results: {} };

/** They keep an address short enough for any proxy. */
const IDS_AT_ONCE = 50;
const ID_LENGTH_MAX = 128;

/** Each caller's number is looked up once. Beyond this many ids, what is still shown is looked up anew. */
const IDS_MAX = 20_000;

const RETRY_MS = 5_000;

/** An error waits no longer for its names. */
const EXPLAINS_WITHIN_MS = 1_000;

export class Directory {
  readonly team = new Shown<Team>({ colleagues: [], queues: {}, withoutPhone: [] });
  readonly house = new Shown<House>({ find: (id) => this.find(id), load: (ids) => this.load(ids) });
  private digest: string | undefined;
  readonly known = new Map<string, Meanings>();
  private readonly asked = new Set<string>();
  private waiting: string[] = [];
  private lookingUp = Promise.resolve();

  constructor(private readonly api: Pick<Api, "call">) {}

  hear({ colleagues, queues, without_phone, names }: TeamFrame): void {
    const before = this.team.get();
    this.team.set({
      colleagues: colleagues ?? before.colleagues,
      queues: { ...before.queues, ...Object.fromEntries((queues ?? []).map((queue) => [queue.id, queue])) },
      withoutPhone: without_phone ?? before.withoutPhone,
    });
    if (!names) return;
    if (this.digest !== undefined && names !== this.digest) this.askAgain();
    this.digest = names;
  }

  /** Whether no phone of this person could ring right now. If no node answers, what was pushed last counts. */
  lacksPhone(agent: string): Promise<boolean> {
    return this.api.call("GET /team", { query: { agent } }).then(
      ({ items }) => items.some((one) => one.agent === agent && one.no_phone),
      () => this.team.get().withoutPhone.includes(agent),
    );
  }

  /** For a text that is not drawn again when the name arrives. */
  async nameOf(id: string): Promise<string> {
    await this.load([id]);
    return namesOf(this.house.get(), pageLanguage())("person", id);
  }

  /** Has an error say the names of the people and things whose ids it carries. */
  async explain({ reason }: Explained): Promise<void> {
    const ids = idsIn(reason);
    if (!reason || ids.length === 0) return;
    await Promise.race([this.load(ids.map(({ id }) => id)), new Promise((then) => setTimeout(then, EXPLAINS_WITHIN_MS))]);
    setNames(reason, (kind, id) => this.known.get(id)?.kinds[kind]);
  }

  /** What is to be dialled for a text. A telephone number waits for no request: it may be an emergency. */
  async resolve(typed: string, shown: Found): Promise<string> {
    if (isTelephoneNumber(typed)) return meant(shown, typed);
    const input = { query: { limit: 20, q: typed.trim() } };
    const found = await Promise.all([this.api.call("GET /team", input), this.api.call("GET /numbers", input)]).then(([team, numbers]) => ({ team: team.items, numbers: numbers.items }), () => shown);
    return meant(found, typed);
  }

  /** Pages call it while they are drawn, so it changes nothing that they show at once. */
  private find(id: string): Meanings | undefined {
    if (!id || id.length > ID_LENGTH_MAX || id.includes(",")) return NOTHING;
    if (!this.asked.has(id)) {
      if (this.asked.size >= IDS_MAX) [this.asked, this.known].forEach((ids) => ids.clear());
      this.asked.add(id);
      if (this.waiting.push(id) === 1) this.lookingUp = this.lookingUp.then(() => this.lookUpWaiting());
    }
    return this.known.get(id);
  }

  private load(ids: (string | null | undefined)[]): Promise<void> {
    for (const id of ids) this.find(id ?? "");
    return this.lookingUp;
  }

  private async lookUpWaiting(): Promise<void> {
    const waiting = this.waiting;
    this.waiting = [];
    try {
      while (waiting.length > 0) {
        const ids = waiting.splice(0, IDS_AT_ONCE);
        const answer = await this.api.call("GET /names", { query: { ids: ids.join() } });
        for (const id of ids) this.known.set(id, meaningsOf(id, answer));
      }
    } catch (error) {
      // A node that refuses is asked no more, but the next connection tries again.
      if (error instanceof Refused && error.body.code === "unavailable") setTimeout(() => this.askAgain(), RETRY_MS);
      else this.digest = "";
    }
    this.house.set({ ...this.house.get() });
  }

  /** The known names stay until the answers come. Only those that a page still shows are asked for. */
  askAgain(): void {
    this.asked.clear();
    this.house.set({ ...this.house.get() });
  }
}

const own = <T>(all: Record<string, T>, id: string): T | undefined => (Object.hasOwn(all, id) ? all[id] : undefined);

/** During an upgrade, an older node answers without objects and results. A number is called after what it leads to. */
function meaningsOf(id: string, { people, queues, numbers, objects = {}, results = {} }: Http.NamesById): Meanings {
  const plain = Object.entries({ agent: people, queue: queues, number: numbers }).map(([kind, names]) => [kind, own(names, id) && { name: names[id] }]);
  const kinds = Object.fromEntries([...Object.entries(objects).map(([kind, names]) => [kind, own(names, id)]), ...plain].filter(([, named]) => named));
  return { kinds: { ...kinds, person: kinds.agent }, results: own(results, id) ?? {} };
}

/** `floor` has some names before they are looked up. */
export function namesOf(house: House, language: Language, floor?: () => LiveNames): Names {
  const of = ({ id, name, name_zh }: Named) => (language === "zh" && name_zh) || name || id || "";
  function name(kind: Kind, id: string | null | undefined): string {
    if (!id) return "";
    const found = house.find(id);
    const { agents = {}, queues = {} } = floor?.() ?? {};
    const isParty = kind === "person" || kind === "number";
    const named = isParty
      ? (found?.kinds[kind] ?? found?.kinds["person"] ?? found?.kinds["number"] ?? own(agents, id))
      : (found?.kinds[kind] ?? (kind === "queue" ? own(queues, id) : undefined));
    if (named) return of(named);
    // Telephone numbers, addresses and the names of programs are no ids of the configuration.
    if (isParty && (isTelephoneNumber(id) || /[@: ]/.test(id))) return id;
    if (kind === "order_type" && id === "sales_order") return say(language, "nameSalesOrder");
    return !found ? LOADING : kind === "number" ? id : say(language, "nameUnknown");
  }
  function result(code: string | null | undefined, queue?: string | null): string {
    if (!code) return "";
    const labels = house.find(code)?.results;
    const live = own(own(floor?.().queues ?? {}, queue ?? "")?.dispositions ?? {}, code);
    return live || (labels ? own(labels, queue ?? "") || Object.values(labels)[0] || code : LOADING);
  }
  return Object.assign(name, { of, result, load: house.load });
}

export const isTelephoneNumber = (text: string) => /^[\d\s+*#()./-]*$/.test(text);

/** What is to be dialled for what somebody has typed: the number behind a name that only one has, else the text. */
export function meant(among: Found, typed: string): string {
  const text = typed.trim();
  const isIt = (of: string) => of.localeCompare(text, undefined, { sensitivity: "accent" }) === 0;
  const known = among.numbers.some(({ number }) => number === text) || among.team.some(({ agent }) => agent === text);
  if (known || !text) return text;
  // Several numbers of one queue lead to the same people.
  const found = new Map([
    ...among.numbers.filter(({ number, name }) => isIt(number) || isIt(name)).map(({ number, queue }) => [`queue ${queue ?? number}`, number] as const),
    ...among.team.filter(({ agent, name }) => isIt(agent) || isIt(name)).map(({ agent }) => [agent, agent] as const),
  ]);
  return found.size === 1 ? [...found.values()][0]! : text;
}
