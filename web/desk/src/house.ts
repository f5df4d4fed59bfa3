// Whom one can call, and by which names: colleagues, numbers of the house, and whether somebody is free there.
//
// Asked when somebody may need it, and now and then: a change of every agent told to every desk would cost more than
// it is worth. Refuses to know people outside, whom the customers' page finds.

import type { Agent, Http } from "tandem-client";

import type { Api } from "./api";
import type { Page } from "./records";
import { Shown } from "./shown";

export interface Colleague {
  agent: string;
  name: string;
  state: Agent["state"];
  /** No phone of theirs could ring. */
  no_phone?: boolean;
}

export interface HouseNumber {
  number: string;
  name: string;
  queue?: string;
  ready?: number;
  waiting?: number;
}

export interface House {
  team: Colleague[];
  numbers: HouseNumber[];
  former?: Http.FormerNames | undefined;
}

const EVERY_MS = 30_000;

export class Directory {
  readonly house = new Shown<House>({ team: [], numbers: [] });
  private asked: Promise<void> | undefined;

  constructor(private readonly api: Api) {}

  start(): void {
    void this.look();
    setInterval(() => document.hidden || void this.look(), EVERY_MS);
  }

  /** The former names are long and seldom change, so they are fetched again only when people or numbers change. */
  private take(team: Colleague[], numbers: HouseNumber[]): void {
    const before = this.house.get();
    this.house.set({ ...before, team, numbers });
    const idsIn = (of: House): string => [...of.team.map(({ agent }) => agent), ...of.numbers.map(({ number, name }) => number + name)].join();
    if (before.former && idsIn(before) === idsIn({ team, numbers })) return;
    this.api.ask<Http.FormerNames>("/api/v1/team/former").then((former) => this.house.set({ ...this.house.get(), former }), () => undefined);
  }

  isWithoutPhone(agent: string): boolean {
    return this.house.get().team.find((one) => one.agent === agent)?.no_phone === true;
  }

  /** As it is now. Nobody is told of an error: what was known stays. */
  look(): Promise<void> {
    this.asked ??= Promise.all([this.api.ask<Page<Colleague>>("/api/v1/team"), this.api.ask<Page<HouseNumber>>("/api/v1/numbers")])
      .then(([team, numbers]) => this.take(team.items, numbers.items), () => undefined)
      .finally(() => (this.asked = undefined));
    return this.asked;
  }
}

/** What people call somebody whom the protocol calls by an id or a number. */
export function nameIn(house: House, id: string): string {
  const number = house.numbers.find((one) => one.number === id && one.name);
  return house.team.find((one) => one.agent === id)?.name ?? number?.name ?? (house.former && Object.hasOwn(house.former.people, id) ? house.former.people[id]! : id);
}

/** What is to be dialled for what somebody has typed: the number behind a name that only one has, else the text. */
export function meant(house: House, typed: string): string {
  const text = typed.trim();
  const isIt = (of: string) => of.localeCompare(text, undefined, { sensitivity: "accent" }) === 0;
  const known = house.numbers.some(({ number }) => number === text) || house.team.some(({ agent }) => agent === text);
  if (known || !text) return text;
  // Several numbers of one queue lead to the same people.
  const found = new Map([
    ...house.numbers.filter(({ number, name }) => isIt(number) || isIt(name)).map(({ number, queue }) => [`queue ${queue ?? number}`, number] as const),
    ...house.team.filter(({ agent, name }) => isIt(agent) || isIt(name)).map(({ agent }) => [agent, agent] as const),
  ]);
  return found.size === 1 ? [...found.values()][0]! : text;
}
