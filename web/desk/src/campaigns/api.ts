// The campaigns' HTTP API as the planner's pages use it.

import type { Http } from "tandem-client";

import type { Api } from "../api";
import { type Fetched, refresh, useGet } from "../query";

export const CAMPAIGNS = "/api/v1/campaigns";

/** A campaign's status also follows its agents and the clock, which no change event reports. */
export const POLL_MS = 3_000;

/** A request may leave out any setting, but an answer has them all. */
export type Rules = Required<Http.CallingRules>;
export type Settings = Required<Omit<Http.CampaignSettings, "rules">> & { rules: Rules };
export type Campaign = Omit<Http.CampaignDetails, "settings"> & { settings: Settings };

export function useCampaign(number: number | undefined): Fetched<Campaign> {
  return useGet<Campaign>(number === undefined ? undefined : `${CAMPAIGNS}/${number}`, {
    everyMs: POLL_MS,
    after: ({ subject, about }) => subject === "campaigns" && about === number,
  });
}

/** The queues, flows and caller IDs that this person's campaigns can have. */
export function useChoices(): Fetched<Http.CampaignChoices> {
  return useGet(`${CAMPAIGNS}/choices`);
}

/** Sends a change, and fetches the campaigns on the screen again, also if it was refused. */
export async function send<T>(api: Api, method: string, path: string, json?: unknown): Promise<T> {
  try {
    return await api.ask<T>(CAMPAIGNS + path, { method, json });
  } finally {
    await refresh(CAMPAIGNS);
  }
}

/** With a revision, the step is refused if somebody has changed the settings since. */
export interface Staged {
  number: number;
  state: Http.CampaignStage;
  revision?: number;
}

export function setStage(api: Api, { number, revision }: Staged, state: Http.CampaignStage): Promise<Campaign> {
  return send(api, "POST", `/${number}/state`, { state, revision });
}

/** Starts a campaign, and approves it first if it is a draft. */
export async function start(api: Api, campaign: Staged): Promise<Campaign> {
  return setStage(api, campaign.state === "draft" ? await setStage(api, campaign, "approved") : campaign, "running");
}
