// The campaigns' HTTP API as the planner's pages use it.

import type { Http } from "tandem-client";

import type { Named } from "../house";
import { type Read, useRead } from "../read";
import type { Call } from "../routes";

/** A campaign's status also follows its agents and the clock, which no write reports. */
export const POLLED = { everyMs: 3_000, throttleMs: 3_000 };

/** Stopping calls, and an agent's work, do not wait for a planner's unsaved settings. */
export const AT_ONCE = { ignoresDrafts: true };

/** A request may leave out any setting, but an answer has them all. */
export type Rules = Required<Http.CallingRules>;
export type Settings = Required<Omit<Http.CampaignSettings, "rules">> & { rules: Rules };
export type Campaign = Omit<Http.CampaignDetails, "settings"> & { settings: Settings };

export function useCampaign(campaign: number | undefined): Read<Campaign> {
  const input = campaign === undefined ? undefined : { path: { campaign } };
  return useRead("GET /campaigns/{campaign}", input, { everyMs: POLLED.everyMs }) as Read<Campaign>;
}

export function pathOf({ campaign, number }: Http.CampaignLead): { campaign: number; lead: number } {
  return { campaign, lead: number };
}

/** The `about` of forms that only approving and starting depend on. */
export function statePath(campaign: number): string {
  return `/campaigns/${campaign}/state`;
}

/** The node's sentence in both languages, for `useNames().of`. */
export function sentenceOf({ text, text_zh }: { text?: string | null; text_zh?: string | null }): Named {
  return { name: text, name_zh: text_zh };
}

/** With a revision, a step is refused if somebody has changed the settings since. */
export interface Staged {
  number: number;
  state: Http.CampaignStage;
  revision?: number;
}

/** Approves a campaign if it is a draft, and starts it if that is wanted. */
export async function advance(
  call: Call,
  { number, state, revision }: Staged,
  to: "approved" | "running",
): Promise<void> {
  const step = (state: Http.CampaignStage): Promise<unknown> =>
    call("POST /campaigns/{campaign}/state", {
      path: { campaign: number },
      json: { state, revision: revision ?? null },
    });
  if (state === "draft") await step("approved");
  if (to === "running") await step("running");
}
