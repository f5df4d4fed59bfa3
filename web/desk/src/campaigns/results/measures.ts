// The figures of campaigns, with their formulas. Pure.

import type { Http } from "tandem-client";

import type { Figures } from "../../reports/table";
import type { Key } from "../../text";

type Sums = Http.CampaignFigures;

/** Reports count rows, and a running campaign changes all the time. */
export const SELDOM = { throttleMs: 10_000 };

export function share(part: number, whole: number): number | undefined {
  return whole > 0 ? part / whole : undefined;
}

/** Figures that only some campaigns have. */
const OCCASIONAL = [
  "notDialed",
  "returned",
  "returnedSold",
  "completed",
  "transferred",
  "handedOver",
  "notHeard",
  "partial",
  "passedOn",
  "callbacks",
  "onTime",
] as const;

export type MeasureName = keyof typeof ALL;

/** Figures that agentless campaigns seldom have. */
const OF_AGENTS: MeasureName[] = ["sold", "conversion", "amount", "costPerSale", "abandoned", "abandonRate", "talk"];

type Measure = Figures<Sums, string>["measures"][string];
type Figure = [title: Key, help: Key, kind: Measure["kind"], of: Measure["of"]];

const ALL = {
  attempts: ["attempts", "resultsAttemptsHelp", "count", (of) => of.attempts],
  answered: ["answered", "resultsAnsweredHelp", "count", (of) => of.answered],
  answerRate: ["resultsAnswerRate", "resultsAnswerRateHelp", "percent", (of) => share(of.answered, of.attempts)],
  reached: ["resultsReached", "resultsReachedHelp", "count", (of) => of.reached],
  completed: ["resultsCompleted", "resultsCompletedHelp", "count", (of) => of.completed],
  partial: ["resultsPartial", "resultsPartialHelp", "count", (of) => of.partial],
  notHeard: ["resultsNotHeard", "resultsNotHeardHelp", "count", (of) => of.not_heard],
  transferred: ["resultsTransferred", "resultsTransferredHelp", "count", (of) => of.transferred],
  handedOver: ["resultsHandedOver", "resultsHandedOverHelp", "count", (of) => of.handed_over],
  sold: ["resultsSold", "resultsSoldHelp", "count", (of) => of.sold],
  conversion: [
    "resultsConversion",
    "resultsConversionHelp",
    "percent",
    (of) => share(of.sold, of.reached + of.returned),
  ],
  amount: ["resultsAmount", "resultsAmountHelp", "money", (of) => of.amount / 100],
  cost: ["resultsCost", "resultsCostHelp", "money", (of) => of.cost / 100],
  costPerSale: ["resultsCostPerSale", "resultsCostPerSaleHelp", "money", (of) => share(of.cost / 100, of.sold)],
  abandoned: ["resultsAbandoned", "resultsAbandonedHelp", "count", (of) => of.abandoned],
  abandonRate: ["resultsAbandonRate", "resultsAbandonRateHelp", "percent", (of) => share(of.abandoned, of.answered)],
  talk: ["talkTime", "resultsTalkHelp", "seconds", (of) => of.talk_ms / 1_000],
  notDialed: ["resultsNotDialed", "resultsNotDialedHelp", "count", (of) => of.not_dialed],
  returned: ["resultsReturned", "resultsReturnedHelp", "count", (of) => of.returned],
  returnedSold: ["resultsReturnedSold", "resultsReturnedSoldHelp", "count", (of) => of.returned_sold],
  passedOn: ["resultsPassedOn", "resultsPassedOnHelp", "count", (of) => of.passed_on],
  callbacks: ["resultsCallbacks", "resultsCallbacksHelp", "count", (of) => of.callbacks],
  onTime: ["resultsOnTime", "resultsOnTimeHelp", "percent", (of) => share(of.callbacks_on_time, of.callbacks)],
} satisfies Record<string, Figure>;

function each<T>(pick: (figure: Figure) => T): Record<MeasureName, T> {
  const entries = Object.entries(ALL).map(([name, figure]) => [name, pick(figure)]);
  return Object.fromEntries(entries);
}

export const FIGURES: Figures<Sums, MeasureName> = {
  titles: each(([title]) => title),
  helps: each(([, help]) => help),
  measures: each(([, , kind, of]) => ({ kind, of })),
};

/** The figures above the chart. */
export function totalsFor(isAgentless: boolean): MeasureName[] {
  return isAgentless
    ? ["attempts", "completed", "partial", "notHeard", "transferred", "cost"]
    : ["attempts", "reached", "sold", "amount", "cost", "abandonRate"];
}

/** Without the figures that these calls have none of, unless their kind of campaign is measured by them. */
export function figuresFor(total: Http.CampaignFigures, isAgentless: boolean): Figures<Http.CampaignFigures, string> {
  const unused: string[] = [...OCCASIONAL, ...(isAgentless ? OF_AGENTS : [])]
    .filter((name) => !totalsFor(isAgentless).includes(name))
    .filter((name) => !FIGURES.measures[name === "onTime" ? "callbacks" : name].of(total));
  const used = Object.entries(FIGURES.measures).filter(([name]) => !unused.includes(name));
  return { ...FIGURES, measures: Object.fromEntries(used) };
}

export function hourText(hour: number | string): string {
  return `${String(hour).padStart(2, "0")}:00`;
}
