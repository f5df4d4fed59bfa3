// Everything that can be configured has a name and its use in both languages, and a place in its form.

import { readFileSync } from "node:fs";
import { join } from "node:path";

import { expect, test } from "vitest";

import { PAGES } from "../src/admin/contents";
import { isHidden, type Schema } from "../src/admin/field";
import { hasHelp } from "../src/admin/help";
import { COLUMNS, LAYOUTS, TOGETHER } from "../src/admin/layout";
import { PROVIDERS } from "../src/admin/providers";
import { isWord } from "../src/admin/words";
import { FLOW_SPEECH, STEPS } from "../src/designer/steps";

const root = join(import.meta.dirname, "../../..");
const docs = join(root, "docs");
const schema = JSON.parse(readFileSync(join(docs, "configuration.schema.json"), "utf8")) as Schema;
const SECTIONS = PAGES.filter((page) => schema.properties![page]?.items);

/** All words that a form of this schema says. */
function said(schema: Schema, of = ""): string[] {
  const keys = Object.entries(schema.properties ?? {}).filter(([key]) => !isHidden(key));
  const choices = schema.enum ?? schema.oneOf?.map((choice) => choice.const) ?? [];
  return [
    ...keys.flatMap(([key, inner]) => [isWord(`${of}.${key}`) ? `${of}.${key}` : key, ...said(inner, key)]),
    ...choices.map((choice) => (isWord(`${of}.=${choice}`) ? `${of}.=${choice}` : `=${choice}`)),
    ...(schema["x-unit"] ? [`unit:${schema["x-unit"]}`] : []),
    ...(schema.items ? said(schema.items, of) : []),
  ];
}

/** The forms of a section, with those within it. */
function forms(name: string, { properties = {} }: Schema): [string, string[]][] {
  const inner = Object.entries(properties).flatMap(([key, of]) => ((of.items ?? of).properties ? forms(key, of.items ?? of) : []));
  return [[name, Object.keys(properties).filter((key) => !isHidden(key))], ...inner];
}
const all = SECTIONS.flatMap((name) => (schema.properties![name]!.items ? forms(name, schema.properties![name]!.items!) : []));

test("each section, key, choice and unit has its word", () => {
  const words = SECTIONS.flatMap((name) => [`section:${name}`, ...said(schema.properties![name]!, name)]);
  words.push(...PAGES.map((page) => `section:${page}`), ...said(schema.properties!["centre"]!, "centre"));
  const steps = Object.entries(STEPS).flatMap(([kind, inner]) => [`do:${kind}`, ...said(inner)]);
  const groups = Object.values(LAYOUTS).flatMap(({ more }) => Object.keys(more).map((group) => `group:${group}`));
  expect([...new Set([...words, ...steps, ...said(FLOW_SPEECH), ...groups])].filter((key) => !isWord(key))).toEqual([]);
});

test("each key stands once in its form, and says what it is for", () => {
  for (const [name, keys] of [...all, ...Object.entries(STEPS).map(([kind, { properties }]) => [`do:${kind}`, Object.keys(properties!)] as [string, string[]])]) {
    const layout = LAYOUTS[name];
    if (!layout) continue;
    const shown = [...layout.usual, ...Object.values(layout.more).flat()];
    expect(shown.flatMap((key) => TOGETHER[key] ?? (key.startsWith("+") ? [] : [key])).sort(), name).toEqual([...keys].sort());
    if (!name.startsWith("do:")) expect(shown.filter((key) => !hasHelp(`${name}.${key}`)), name).toEqual([]);
  }
  expect(all.map(([name]) => name).filter((name) => !LAYOUTS[name])).toEqual([]);
  expect(PAGES.filter((name) => !hasHelp(`section:${name}`) || (schema.properties![name]?.items && !COLUMNS[name]))).toEqual([]);
});

test("what is known of providers stands in the documents", () => {
  const text = readFileSync(join(docs, "administer/trunks.md"), "utf8");
  const values = PROVIDERS.filter(({ name }) => name).flatMap(({ entry }) => Object.entries(entry));
  const wanted = values.flatMap(([key, value]) => (Array.isArray(value) ? value.map((one) => `"${one}"`) : [`${key} = ${JSON.stringify(value)}`]));
  expect(wanted.filter((line) => !text.includes(line))).toEqual([]);
});

test("presets have a caller ID and the provider's default rate of calls", () => {
  const of = (id: string) => PROVIDERS.find((provider) => provider.id === id)!.entry;
  const presets = ["telnyx", "twilio", "sinch"].map(of);
  expect(presets.map((entry) => [entry["shows"], entry["calls_out_per_second"]])).toEqual([["+12025550100", 20], ["+12025550100", 1], ["+12025550100", 1]]);
  expect(`sip:${String(of("sinch")["from_domain"])}`).toBe(of("sinch")["address"]);
});
