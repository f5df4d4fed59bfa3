// What a page of the demo must not show: the ids of its configuration and, in Chinese, English labels.

import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";

import type { Http } from "tandem-client";

import type { Language } from "../../src/text";
import type { Vocabulary } from "./layout";

type Entry = Record<string, unknown>;

const NAMED_SECTIONS = ["agent", "queue", "team", "channel", "unit", "order_type"];
const STEP = /steps\.([\w-]+)|^([\w-]+) *= *\{ *do\b/gm;
const CHINESE = /\p{Script=Han}/u;

/** Every pair of an English and a Chinese text in the desk's sources. Not all are in `texts`. */
function deskTexts(): [english: string, chinese: string][] {
  const files = globSync(join(import.meta.dirname, "../../src/**/*.{ts,tsx}"));
  const pairs = files.flatMap((file) => [...readFileSync(file, "utf8").matchAll(/\[\s*"(.+?)",\s*"(.+?)",?\s*\]/g)]);
  return pairs.flatMap(([, one = "", other = ""]) => {
    if (CHINESE.test(one) === CHINESE.test(other)) return [];
    return [CHINESE.test(one) ? [other, one] : [one, other]];
  });
}

/** Every text in a value, each with whether a key beside it has it in Chinese. */
function textsIn(value: unknown, isTranslated = false): [text: string, isTranslated: boolean][] {
  if (typeof value === "string") return [[value, isTranslated]];
  if (Array.isArray(value)) return value.flatMap((item) => textsIn(item, isTranslated));
  const entry = (value ?? {}) as Entry;
  return Object.entries(entry).flatMap(([key, inner]) => textsIn(inner, Boolean(entry[`${key}_zh`])));
}

export function vocabularyOf({ entries, flows }: Http.Edition, language: Language): Vocabulary {
  const listed = (section: string) => (entries as Record<string, Entry[]>)[section] ?? [];
  const named = NAMED_SECTIONS.flatMap(listed).filter(({ name }) => name);
  const titled = Object.entries(flows).filter(([, text]) => /^title = /m.test(text));
  // Numbers, steps and flows without a title have no other name, and may be spelt like an id.
  const ownNames = new Set([
    ...listed("number").map(({ number }) => number),
    ...Object.keys(flows).filter((id) => !titled.some(([other]) => other === id)),
    ...Object.values(flows).flatMap((text) => [...text.matchAll(STEP)].map(([, one, other]) => one ?? other)),
  ]);
  const ids = [
    ...named.flatMap(({ id, login }) => [id, login ?? []].flat().map(String)),
    ...titled.map(([id]) => id),
    ...listed("queue").flatMap(({ dispositions }) => Object.keys(dispositions ?? {})),
  ].filter((id) => !ownNames.has(id));
  const names = named.map(({ name }) => String(name));
  const desk = deskTexts();
  if (language === "en") {
    const words = new Set(desk.map(([english]) => english));
    return { ids: ids.filter((id) => !words.has(id)), english: [], names };
  }
  const configured = textsIn(entries);
  const untranslated = new Set(configured.flatMap(([text, isTranslated]) => (isTranslated ? [] : [text])));
  const english = [...desk, ...configured.filter(([, isTranslated]) => isTranslated)].map(([text]) => text);
  // Abbreviations and the names of products are the same in Chinese.
  const borrowed = new Set(desk.flatMap(([, chinese]) => chinese.match(/[A-Za-z]+(?: [A-Za-z]+)*/g) ?? []));
  const isLabel = (text: string) => /[a-z]{2}/.test(text) && !untranslated.has(text) && !borrowed.has(text);
  const translated = configured.flatMap(([text, isTranslated]) => (isTranslated ? [text] : []));
  return { ids, translated, english: english.filter(isLabel), names: names.filter((name) => untranslated.has(name)) };
}
