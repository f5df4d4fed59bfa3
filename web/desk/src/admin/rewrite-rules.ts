// A trunk's rewrite rules: pasted lists of exceptions, and the rules for China's 0 before mobiles of other towns. Pure.

import { isSame } from "../merge";
import type { Entry } from "./types";
import { listIn, patched } from "./values";

const MOBILE = "1[3-9]XXXXXXXXX";
const ADDS_ZERO: Entry = { pattern: MOBILE, add: "0" };

/** A customer's mobile may be stored with +86 or a 0. Both go first, so that one list of exceptions serves all forms. */
const OTHER_TOWNS: Entry[] = [
  { pattern: `+86${MOBILE}`, strip: 3, continues: true },
  { pattern: `0${MOBILE}`, strip: 1, continues: true },
  ADDS_ZERO,
  { pattern: "+86.", strip: 3, add: "0" },
];

const is = (rule: Entry, preset: Entry): boolean => isSame(patched(rule, { except: null }), preset);

/** The beginnings in a pasted text, each once. What is no number stays, so that the node names it. */
export function beginningsIn(text: string): string[] {
  const words = text.normalize("NFKC").split(/[\s,;、"']+/);
  return [...new Set(words.filter(Boolean))];
}

const withExceptions = (rule: Entry, except: string[]): Entry =>
  patched(rule, { except: except.length > 0 ? except : null });

/** The mobiles that get no 0, or undefined if no rule adds one. */
export function localSegments(rules: Entry[]): string[] | undefined {
  const rule = rules.find((one) => is(one, ADDS_ZERO));
  return rule && listIn(rule, "except");
}

/** The rules with these local segments, or without the 0 for other towns. The administrator's own rules stay. */
export function withLocalSegments(rules: Entry[], segments: string[] | undefined): Entry[] {
  const own = rules.filter((rule) => !OTHER_TOWNS.some((preset) => is(rule, preset)));
  if (!segments) return own;
  const all = localSegments(rules) ? rules : [...own, ...OTHER_TOWNS];
  return all.map((rule) => (is(rule, ADDS_ZERO) ? withExceptions(rule, segments) : rule));
}
