// Imports people from a spreadsheet into the draft, where they are checked and published like any other change.

import { type ReactElement, useState } from "react";
import type { Http } from "tandem-client";

import { useDesk, useText } from "../context";
import { useWork } from "../orders/asking";
import { Pick, UPLOAD_WITHIN_MS, Wrong } from "../orders/parts";
import { useDraft } from "./bar";
import type { Draft } from "./drafts";
import { merge } from "./people";

export function PeopleImport({ draft }: { draft: Draft }): ReactElement {
  const { t } = useText();
  const { api } = useDesk();
  const { drafts } = useDraft();
  const { isBusy, error, does } = useWork();
  const [result, setResult] = useState("");

  async function take(body: File): Promise<void> {
    setResult("");
    const { people, ignored } = await api.ask<Http.PeopleFile>("/api/v1/configuration/people", {
      method: "POST",
      body,
      within: UPLOAD_WITHIN_MS,
    });
    const merged = merge(draft.entries, people);
    if ("line" in merged) throw new Error(t("peopleUnknown", merged));
    const { edits, withoutPassword, ...counts } = merged;
    await drafts.edit(edits);
    const notes = [
      t("peopleImported", counts),
      withoutPassword > 0 && t("peopleWithoutPassword", { count: withoutPassword }),
      ignored.length > 0 && t("peopleIgnored", { columns: ignored.join(", ") }),
    ];
    setResult(notes.filter(Boolean).join(" "));
  }
  return (
    <div className="stack">
      <div className="row">
        <Pick label={t("peopleImport")} isBusy={isBusy} take={(file) => does(() => take(file))} />
        <span role="status" className={result ? "" : "soft small"}>
          {result || t("peopleImportHint")}
        </span>
      </div>
      <Wrong error={error} />
    </div>
  );
}
