// Finds what a customer typed into our quoted mail. Outlook marks no quoted lines, so only a comparison can tell.

import { diffArrays } from "diff";

/** Our latest mails that the quote is compared with, and the words by which it may differ from one. */
const MAILS_MAX = 5;
const EDITS_MAX = 500;

/** Our signature, or the conversation's marker below it. */
const END = /^[>\s]*(--\s*$|\[tandem\.)/;

/** What mail programs and Markdown change: quote marks, the numbers of lists, the targets of links, and pictures. */
const DECORATION =
  /^[>\s]*\d+[.)]\s+(?=\S)|[<(](?:https?|mailto|tel):[^\s>)]{1,2000}[>)]|\[(?:image|cid):[^\]]{1,300}\]|&nbsp;/g;

function wordsOf(line: string): string[] {
  const bare = line.normalize("NFKC").replace(DECORATION, " ");
  return bare.replace(/[\p{sc=Han}\p{sc=Hiragana}\p{sc=Katakana}✓✔√✗×]/gu, " $& ").match(/[\p{L}\p{N}✓✔√✗×]+/gu) ?? [];
}

interface Comparison {
  /** How many of the mail's words the quote has. */
  shared: number;
  /** The places of the lines that have other words. */
  edited: Set<number>;
}

function compare(quote: string[][], mail: string): Comparison | undefined {
  const sent = mail
    .split("\n")
    .map(wordsOf)
    .filter((words) => words.length > 0);
  const openings = new Set(sent.map((words) => words.slice(0, 3).join(" ")));
  // Above the first of our lines is the header of the quote.
  const start = quote.findIndex((words) => [1, 2, 3].some((count) => openings.has(words.slice(0, count).join(" "))));
  if (start < 0) return undefined;
  const body = quote.slice(start);
  const places = body.flatMap((words, place) => words.map(() => start + place));
  const changes = diffArrays(sent.flat(), body.flat(), { maxEditLength: EDITS_MAX });
  // It differs too much to say where, so all of it is shown.
  if (!changes) return { shared: 0, edited: new Set(places) };
  const result: Comparison = { shared: 0, edited: new Set() };
  for (const { added, value } of changes.filter(({ removed }) => !removed)) {
    const taken = places.splice(0, value.length);
    if (added) for (const place of taken) result.edited.add(place);
    else result.shared += value.length;
  }
  return result;
}

/** The lines of `quoted` that differ from what we sent, each below the line that it answers. `sent` has the oldest first. */
export function inlineAnswers(quoted: string, sent: string[]): string {
  const all = quoted.split("\n");
  const end = all.findIndex((line) => END.test(line));
  const lines = all.slice(0, end < 0 ? undefined : end).filter((line) => line.trim());
  const words = lines.map(wordsOf);
  const comparisons = sent.slice(-MAILS_MAX).flatMap((mail) => compare(words, mail) ?? []);
  const edited = comparisons.sort((one, other) => other.shared - one.shared)[0]?.edited;
  return lines.filter((_, place) => edited?.has(place) || edited?.has(place + 1)).join("\n");
}
