// The API of sources and notices, as these pages use it.

import type { Http } from "tandem-client";

export type Origin = Http.SourceOrigin;
export type Kind = Origin["kind"];
export type From<K extends Kind> = Extract<Origin, { kind: K }>;
