// A person's saved views and canned responses.

import type { Http } from "tandem-client";

import { useDesk } from "../context";
import { refresh, useGet } from "../query";

const PATH = "/api/v1/inbox/preferences";

interface Preferences extends Http.InboxPreferences {
  /** Saves an entry, or removes it if it has no value. */
  put: (list: keyof Http.InboxPreferences, name: string, value?: string) => Promise<void>;
}

export function usePreferences(): Preferences {
  const { api } = useDesk();
  const { answer = { views: {}, answers: {} } } = useGet<Http.InboxPreferences>(PATH);

  async function put(list: keyof Http.InboxPreferences, name: string, value?: string): Promise<void> {
    // Read again, because another tab may have saved something.
    const saved = await api.ask<Http.InboxPreferences>(PATH);
    const entries = Object.entries(saved[list]).filter(([other]) => other !== name);
    if (value) entries.push([name, value]);
    await api.ask(PATH, { method: "PUT", json: { ...saved, [list]: Object.fromEntries(entries) } });
    await refresh(PATH);
  }
  return { ...answer, put };
}
