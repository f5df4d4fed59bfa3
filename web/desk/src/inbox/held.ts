// How many conversations take up this person's capacity, for the pages outside the inbox.

import { Shown } from "../desk";

export const heldConversations: Shown<number> = new Shown(0);
