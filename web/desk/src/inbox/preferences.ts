// A person's saved views and canned responses.

import type { Http } from "tandem-client";

import { useDesk } from "../context";
import { useRead } from "../read";

interface Preferences extends Http.InboxPreferences {
  /** Saves an entry, or removes it if it has no value. */
  put: (list: keyof Http.InboxPreferences, name: string, value?: string) => Promise<void>;
}

export function usePreferences(): Preferences {
  const { api } = useDesk();
  const { answer = { views: {}, answers: {} } } = useRead("GET /inbox/preferences", {});

  async function put(list: keyof Http.InboxPreferences, name: string, value?: string): Promise<void> {
    // Read again, because another tab may have saved something.
    const saved = await api.call("GET /inbox/preferences", {});
    const entries = Object.entries(saved[list]).filter(([other]) => other !== name);
    if (value) entries.push([name, value]);
    await api.call("PUT /inbox/preferences", { json: { ...saved, [list]: Object.fromEntries(entries) } });
  }
  return { ...answer, put };
}
