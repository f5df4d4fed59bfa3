// Everything that pages say, in English and Chinese: how a text is found, and how times are read.
//
// Each text stands once, in both languages: [English, Chinese]. terms.ts has the words of the field, the folder
// of a page what it says alone. test/text.test.ts finds what is used and not there, and what nobody uses.

import { admin } from "./admin/text";
import type { ADMIN_TEXTS } from "./admin/texts";
import { agent } from "./agent/text";
import { calls } from "./calls/text";
import { campaignAgent } from "./campaigns/agent/text";
import { campaignFloor } from "./campaigns/floor/text";
import { campaignResults } from "./campaigns/results/text";
import { planner } from "./campaigns/text";
import type { CAMPAIGN_TEXTS } from "./campaigns/texts";
import { cluster } from "./cluster/text";
import { customers } from "./customers/text";
import { demo } from "./demo/text";
import { diagnostics } from "./diagnostics/text";
import { embed } from "./embed/text";
import { fax } from "./fax/text";
import { imports } from "./imports/text";
import { inboxSettings } from "./inbox/settings/text";
import { inbox } from "./inbox/text";
import { fraud } from "./fraud/text";
import { jobs } from "./jobs/text";
import { knowledge } from "./knowledge/text";
import type { learning } from "./learning/text";
import { lines } from "./lines/text";
import { me } from "./me/text";
import { messages } from "./messages/text";
import { orders } from "./orders/text";
import { quality } from "./quality/text";
import { reportBuilder } from "./reports/builder/text";
import { reports } from "./reports/text";
import type { sales } from "./sales/text";
import { search } from "./search/text";
import { signIn } from "./sign-in/text";
import { supervisor } from "./supervisor/text";
import { terms } from "./terms";
import { transcripts } from "./transcripts/text";
import { workforce } from "./workforce/text";

const FIRST_TEXTS = {
  ...planner,
  ...quality, ...reportBuilder, ...workforce,
  ...inboxSettings,
  ...signIn,
  ...imports, ...fraud, ...jobs, ...search,
  ...diagnostics,
  ...embed,
  ...fax,
  ...transcripts,
  ...campaignAgent,
  ...campaignFloor,
  ...campaignResults,
  ...terms, ...admin, ...agent, ...calls, ...cluster, ...customers, ...demo, ...inbox, ...knowledge, ...lines, ...me, ...messages, ...orders, ...reports, ...supervisor,
};

/** The Admin area, the campaign planner, learning and sales add their own when they load, so that the first page stays small. */
export const texts = FIRST_TEXTS as typeof FIRST_TEXTS & typeof ADMIN_TEXTS & typeof CAMPAIGN_TEXTS & typeof learning & typeof sales;

export type Key = keyof typeof texts;
export type Language = "en" | "zh";

/** The text in this language, with its places filled. */
export function say(language: Language, key: Key, places: Record<string, string | number> = {}): string {
  return texts[key][language === "en" ? 0 : 1].replace(/\{(\w+)\}/g, (_, place: string) => apart(String(places[place] ?? "")));
}

/** Letters that are written from right to left, and marks that turn a text around. */
const TURNS = /[\p{Script=Hebrew}\p{Script=Arabic}\p{Script=Syriac}\p{Script=Thaana}\p{Script=Nko}\u061c\u200e\u200f\u202a-\u202e\u2066-\u2069]/u;

/** A name within a text that leaves the words beside it where they are. Elements do so by themselves: frame/style.css. */
export function apart(name: string): string {
  return TURNS.test(name) ? `\u2068${name.replace(/[\u202a-\u202e\u2066-\u2069]/g, "")}\u2069` : name;
}

/** The key of a state or phase of the protocol: `wrap-up` is `s_wrapUp`. */
export function keyOf(kind: "s" | "p" | "o" | "f", word: string): Key {
  return `${kind}_${word.replace(/-(\w)/g, (_, letter: string) => letter.toUpperCase())}` as Key;
}

/** The language that was chosen, or else the centre's, or else the browser's. */
export function firstLanguage(ofCentre?: Language | null): Language {
  const chosen = localStorage.getItem("tandem.language");
  if (chosen === "en" || chosen === "zh") return chosen;
  return ofCentre ?? (navigator.language.startsWith("zh") ? "zh" : "en");
}

/** Minutes and seconds, with hours where there are some. */
export function clock(ms: number): string {
  const seconds = Math.max(0, Math.floor(ms / 1000));
  const two = (n: number) => String(n).padStart(2, "0");
  const [h, m, s] = [Math.floor(seconds / 3600), Math.floor(seconds / 60) % 60, seconds % 60];
  return h > 0 ? `${h}:${two(m)}:${two(s)}` : `${m}:${two(s)}`;
}
