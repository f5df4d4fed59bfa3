// The changes with which the first run replaces the sample centre of `tandem init`. Pure.

import { type Plan, removing, setting } from "./changes";
import { type Catalog, WHOLE } from "./objects";
import type { Entry } from "./types";

const SAMPLES: Record<string, string[]> = {
  channel: ["chat"],
  number: ["1000", "sales", "support", "voicemail"],
  flow: ["demo", "hold_on", "survey", "voicemail"],
  agent: ["ana"],
  queue: ["sales", "support"],
  trunk: [],
};

const CHINESE: Record<string, string> = {
  Administrator: "管理员",
  Break: "小休",
  Lunch: "用餐",
  Meeting: "会议",
  Training: "培训",
};

/** If somebody has added to the samples, they may be in real use, and stay. */
export function hasOnlySamples(catalog: Catalog): boolean {
  return Object.entries(SAMPLES).every(([kind, ids]) =>
    catalog.all(kind).every(({ id }) => [...ids, "admin", "echo"].includes(id)),
  );
}

export function firstRun(catalog: Catalog, centre: Entry, keepsSamples: boolean): Plan {
  const changes = [setting(catalog, "centre", WHOLE, centre)];
  if (keepsSamples || !hasOnlySamples(catalog)) return { changes };
  for (const [kind, ids] of Object.entries(SAMPLES)) {
    changes.push(...ids.filter((id) => catalog.value(kind, id)).flatMap((id) => removing(catalog, kind, id).changes));
  }
  for (const [kind, id] of [
    ["agent", "admin"],
    ["reasons", WHOLE],
  ] as const) {
    const value = centre["language"] === "zh" && catalog.value(kind, id);
    const translated = (_key: string, text: unknown): unknown => (typeof text === "string" && CHINESE[text]) || text;
    if (value) changes.push(setting(catalog, kind, id, JSON.parse(JSON.stringify(value), translated)));
  }
  return { changes };
}
