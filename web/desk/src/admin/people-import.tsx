// Imports people from a spreadsheet.

import { Alert, App } from "antd";
import type { ReactElement } from "react";
import type { Http } from "tandem-client";

import { useDesk, useText } from "../context";
import { ImportButton } from "../imports/button";
import { Catalog, useCatalog } from "./objects";
import { changesOf, merge, questionsOf, repeatedExtension, type Screened, screen } from "./people";
import { useSave } from "./save";

/** Changes in one request, and passwords, which take a node some time to hash. */
const [CHANGES_MAX, PASSWORDS_MAX] = [1_000, 200];

/** Names that one line of the preview lists. */
const NAMES_MAX = 100;

const NOTES = [
  ["left", "adminImportLeft"],
  ["staySuspended", "adminImportStaySuspended"],
  ["keepPassword", "adminImportKeepPassword"],
  ["becomeSuspended", "adminImportBecomeSuspended"],
] as const;

function screened(catalog: Catalog, people: Http.PersonRow[]): Screened {
  const archived = (catalog.kinds["agent"] ?? []).filter((person) => person.archived);
  return screen(
    catalog.entries,
    archived.map(({ id, value }) => ({ ...value, id })),
    people,
  );
}

/** Says whom the import leaves alone, and whom it suspends. */
function Notes({ found }: { found: Screened }): ReactElement[] {
  const { t } = useText();
  return NOTES.filter(([list]) => found[list].length > 0).map(([list, text]) => (
    <Alert
      key={list}
      type="info"
      showIcon
      title={t(text, { count: found[list].length })}
      description={found[list].slice(0, NAMES_MAX).join(", ") + (found[list].length > NAMES_MAX ? ", …" : "")}
    />
  ));
}

/** `done` gets the ids of the people in the file. */
export function PeopleImport({ done }: { done: (ids: string[]) => void }): ReactElement {
  const { t } = useText();
  const { message } = App.useApp();
  const [catalog, { api }, { save }] = [useCatalog(), useDesk(), useSave()];

  async function take(file: Http.PeopleFile, answers: Record<string, string>): Promise<void> {
    const now = new Catalog((await api.call("GET /configuration/objects", {})).kinds);
    const people = screened(now, file.people).rows;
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
    <ImportButton
      label={t("peopleImport")}
      route="POST /configuration/people"
      input={{}}
      limitMib={8}
      ask={({ people }) => questionsOf(catalog.entries, screened(catalog, people).rows)}
      summary={({ people }) => {
        const found = screened(catalog, people);
        return { count: found.rows.length, notes: <Notes found={found} /> };
      }}
      question={({ people }) => {
        const repeated = repeatedExtension(catalog.entries, screened(catalog, people).rows);
        return repeated && <Alert type="error" showIcon title={t("adminExtensionRepeated", repeated)} />;
      }}
      run={(_input, preview, answers) => take(preview, answers)}
    />
  );
}
