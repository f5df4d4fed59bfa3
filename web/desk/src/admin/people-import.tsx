// Imports people from a spreadsheet.

import { Alert, App } from "antd";
import type { ReactElement } from "react";
import type { Http } from "tandem-client";

import { useText } from "../context";
import { ImportButton } from "../imports/button";
import { useCall } from "../routes";
import { Catalog, useCatalog } from "./objects";
import { changesOf, merge, questionsOf, repeatedExtension } from "./people";
import { useSave } from "./save";

/** Changes in one request, and passwords, which take a node some time to hash. */
const [CHANGES_MAX, PASSWORDS_MAX] = [1_000, 200];

/** `done` gets the ids of the people in the file. */
export function PeopleImport({ done }: { done: (ids: string[]) => void }): ReactElement {
  const { t } = useText();
  const { message } = App.useApp();
  const [catalog, call, { save }] = [useCatalog(), useCall(), useSave()];

  async function take({ people }: Http.PeopleFile, answers: Record<string, string>): Promise<void> {
    const now = new Catalog((await call("GET /configuration/objects", {})).kinds);
    const merged = merge(now.entries, people, { agent: now.taken("agent"), team: now.taken("team") }, answers);
    if ("line" in merged) throw new Error(t("peopleUnknown", merged));
    const { edits, withoutPassword, ...counts } = merged;
    const changes = changesOf(now, edits);
    const ids = (end?: number): string[] =>
      changes.slice(0, end).flatMap(({ kind, id }) => (kind === "agent" ? id : []));
    const size = people.some(({ password }) => password) ? PASSWORDS_MAX : CHANGES_MAX;
    for (let at = 0; at < changes.length; at += size) {
      const isSaved = await save(() => ({ changes: changes.slice(at, at + size) }));
      if (!isSaved) throw new Error(t("adminImportStopped", { count: ids(at).length }));
    }
    const notes = [
      t("peopleImported", counts),
      withoutPassword > 0 && t("peopleWithoutPassword", { count: withoutPassword }),
    ];
    void message.success({ key: "saved", content: notes.filter(Boolean).join(" "), duration: 8 });
    done(ids());
  }
  return (
    <ImportButton<Http.PeopleFile>
      label={t("peopleImport")}
      route="/api/v1/configuration/people"
      limitMib={8}
      ask={({ people }) => questionsOf(catalog.entries, people)}
      question={({ people }) => {
        const repeated = repeatedExtension(catalog.entries, people);
        return repeated && <Alert type="error" showIcon title={t("adminExtensionRepeated", repeated)} />;
      }}
      run={(_path, _file, preview, answers) => take(preview, answers)}
    />
  );
}
