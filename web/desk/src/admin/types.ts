// The configuration as forms and editors see it.

import type { Explained } from "../errors";
import type { SavedDialogue, Task } from "./bot/model";

export type Entry = Record<string, unknown>;

export interface Texts {
  /** Queues, people, numbers and the like, as TOML. */
  text: string;
  /** Flows by id. */
  flows: Record<string, string>;
}

/** Why something cannot be saved, with its place in an object or in a text. */
export interface Fault extends Explained {
  kind?: string | null;
  id?: string | null;
  /** Of something that is no object, such as a campaign. */
  name?: string | null;
  key?: string | null;
  flow?: string | null;
  line?: number | null;
  column?: number | null;
  step?: string | null;
}

export interface FlowFile {
  start?: string;
  title?: string;
  language?: string;
  person?: string;
  do_not_call?: string;
  announce?: boolean;
  variables?: Record<string, string>;
  steps?: Record<string, Entry>;
  tasks?: Record<string, Task>;
  dialogues?: SavedDialogue[];
}

/** A new value for a key of a text, or for one entry under that key. */
export interface Edit {
  key: string;
  entry?: string | number;
  value: unknown;
}
