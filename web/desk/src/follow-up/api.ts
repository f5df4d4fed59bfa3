// The API of sources and notices, as these pages use it.

import type { Http } from "tandem-client";

import { type Fetched, useGet } from "../query";

export const FOLLOW_UP = "/api/v1/follow-up";

export type Origin = Http.SourceOrigin;
export type Kind = Origin["kind"];
export type From<K extends Kind> = Extract<Origin, { kind: K }>;

export const useChoices = (): Fetched<Http.FollowUpChoices> => useGet(`${FOLLOW_UP}/choices`);
