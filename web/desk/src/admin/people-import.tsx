// Imports people from a spreadsheet into the draft, where they are checked and published like any other change.

import { type ReactElement, useState } from "react";
import type { Http } from "tandem-client";

import { useText } from "../context";
import { ImportButton } from "../imports/button";
import { useDraft } from "./bar";
import type { Draft } from "./drafts";
import { taken } from "./fresh";
import { merge, questionsOf } from "./people";

export function PeopleImport({ draft }: { draft: Draft }): ReactElement {
  const { t } = useText();
  const { drafts } = useDraft();
  const [result, setResult] = useState("");

  async function take({ people }: Http.PeopleFile, answers: Record<string, string>): Promise<void> {
    setResult("");
    const merged = merge(draft.entries, people, { agent: taken(draft, "agent"), team: taken(draft, "team") }, answers);
    if ("line" in merged) throw new Error(t("peopleUnknown", merged));
    const { edits, withoutPassword, ...counts } = merged;
    await drafts.edit(edits);
    const notes = [
      t("peopleImported", counts),
      withoutPassword > 0 && t("peopleWithoutPassword", { count: withoutPassword }),
    ];
    setResult(notes.filter(Boolean).join(" "));
  }
  return (
    <div className="row">
      <ImportButton<Http.PeopleFile>
        label={t("peopleImport")}
        route="/api/v1/configuration/people"
        limitMib={8}
        ask={({ people }) => questionsOf(draft.entries, people)}
        run={(_path, _file, preview, answers) => take(preview, answers)}
      />
      <span role="status" className={result ? "" : "soft small"}>
        {result || t("peopleImportHint")}
      </span>
    </div>
  );
}
