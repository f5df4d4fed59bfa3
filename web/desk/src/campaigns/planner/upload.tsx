// Loads a spreadsheet as a list of a campaign or updates its leads, after a preview that explains what happens to each row.

import { Alert, Button, Checkbox } from "antd";
import { type ReactElement, useState } from "react";
import type { Http } from "tandem-client";
import { useText } from "../../context";
import { FilePreview } from "../../imports/preview";
import { Figure, Mark, Sheet } from "../../parts";
import type { Key } from "../../text";
import type { Campaign } from "../api";
import { Notes, Table } from "../parts";
import { needsConsent } from "../rules/purposes";
import { ConsentValues, useConsentText } from "./consent";
import { ChoiceOption, Chooser, Skipped, TextOption, useImport } from "./importing";

/** National numbers of these rule sets' countries begin with neither + nor 0, so a file needs the code. */
const COUNTRY_CODES: Record<string, string> = { USA: "1", China: "86" };

const EXISTING: Record<Http.ExistingLeads, Key> = {
  update: "listFileUpdate",
  "update-and-reset": "listFileReset",
  skip: "listFileSkip",
};

/** The values of a lead that are not fields. */
const VALUES = new Map<string, Key>([
  ["name", "name"],
  ["phone", "planPhone"],
  ["time_zone", "planZone"],
  ["consent", "planConsent"],
  ["reference", "reference"],
]);

export function ListUpload({ campaign: { number, settings, lists } }: { campaign: Campaign }): ReactElement {
  const { t } = useText();
  const [code, setCode] = useState(COUNTRY_CODES[settings.rules.name] ?? "");
  const [allowsUnknown, setAllowsUnknown] = useState(false);
  const [named, setNamed] = useState<{ file: File | undefined; name: string }>();
  const [existing, setExisting] = useState<Http.ExistingLeads>("update");
  const query = { existing, country_code: code.trim(), allow_unknown_numbers: allowsUnknown };
  const upload = useImport("POST /campaigns/{campaign}/lists/import", { path: { campaign: number }, query });
  const { report, isDone, isBusy } = upload;
  const { file } = upload.sheet;
  const name = named && named.file === file ? named.name : (file?.name.replace(/\.\w+$/, "").slice(0, 100) ?? "");
  const { loaded = 0, updated = 0, reset = 0, closed = 0, added_to_do_not_call = 0 } = report?.counts ?? {};
  const changesLeads = updated + reset + closed > 0;
  const load = (): void =>
    upload.run({ name }, (first, result) => ({ ...first, ...(result as Pick<Http.ListReport, "counts">) }));
  return (
    <div className="stack">
      {isDone && (
        <div role="status">
          <Mark tone={loaded > 0 || changesLeads ? "free" : "held"}>
            {changesLeads
              ? t("listFileApplied", { loaded, updated, reset, closed })
              : t("planLoaded", { count: loaded })}
          </Mark>
        </div>
      )}
      <Chooser of={upload} hint={t("planFileHelp")}>
        <TextOption label={t("listName")} value={name} change={(typed) => setNamed({ file, name: typed })} />
        <TextOption label={t("countryCode")} help={t("planCountryCodeHelp")} value={code} change={setCode} />
        {lists.length > 0 && (
          <ChoiceOption
            label={t("listFileExisting")}
            help={t("listFileExistingHelp")}
            choices={EXISTING}
            value={existing}
            change={setExisting}
          />
        )}
        <Checkbox
          className="plan-long"
          checked={allowsUnknown}
          onChange={(event) => setAllowsUnknown(event.target.checked)}
        >
          {t("planAllowUnknown")}
        </Checkbox>
      </Chooser>
      {report && (
        <>
          <Warnings report={report} isConsentNeeded={needsConsent(settings)} />
          {!isDone && <ConsentValues campaign={number} values={report.consent_values} onDecided={upload.sheet.again} />}
          <Counts report={report}>
            {!isDone && (
              <Button
                type="primary"
                loading={isBusy}
                disabled={loaded + added_to_do_not_call === 0 && !changesLeads}
                onClick={load}
              >
                {changesLeads ? t("listFileApply") : t("planLoad", { count: loaded })}
              </Button>
            )}
          </Counts>
          {!isDone && <Changes changes={report.changes ?? []} />}
          <Skipped report={report} />
        </>
      )}
      <FilePreview of={upload.sheet} isLocked={isBusy || isDone} />
      {report && !isDone && loaded > 0 && <Preview report={report} />}
    </div>
  );
}

/** Says who will not be called, and who will be called without consent. */
function Warnings({ report, isConsentNeeded }: { report: Http.ListReport; isConsentNeeded: boolean }): ReactElement[] {
  const { t } = useText();
  const { without_consent = 0, without_regional_consent = 0, need_reset = 0 } = report.counts;
  const blocked = isConsentNeeded ? without_consent : without_regional_consent;
  const hasColumn = report.columns.some(({ becomes }) => becomes === "consent");
  const warnings: [Key, number][] = [
    [isConsentNeeded ? "planWithoutConsent" : "listFileRegionalConsent", blocked],
    [blocked ? "listFileOthersCalled" : "planConsentNotNeeded", hasColumn ? without_consent - blocked : 0],
    ["listFileNeedReset", need_reset],
  ];
  return warnings
    .filter(([, count]) => count > 0)
    .map(([key, count]) => <Alert key={key} type="warning" showIcon title={t(key, { count })} />);
}

function Counts({ report, children }: { report: Http.ListReport; children: ReactElement | false }): ReactElement {
  const { t } = useText();
  const { rows = 0, loaded = 0, updated = 0, unchanged = 0 } = report.counts;
  const hasExisting = updated + unchanged > 0;
  const skipped = rows - loaded - updated - unchanged;
  return (
    <Sheet data-testid="counts">
      <div className="plan-figures">
        <Figure title={t("planRows")} value={rows} />
        <Figure title={t(hasExisting ? "new" : "planLeads")} value={loaded} tone="free" />
        {hasExisting && <Figure title={t("listFileUpdated")} value={updated} tone="free" />}
        {hasExisting && <Figure title={t("listFileUnchanged")} value={unchanged} />}
        <Figure title={t("planSkipped")} value={skipped} tone={skipped > 0 ? "talks" : undefined} />
        {children}
      </div>
      <Notes of={report} />
    </Sheet>
  );
}

function Changes({ changes }: { changes: Http.ListLeadChange[] }): ReactElement | null {
  const { t } = useText();
  if (changes.length === 0) return null;
  const empty = <span className="soft">{t("empty")}</span>;
  const rows = changes.flatMap(({ lead, name, values }) =>
    values.map(({ field, before, after }) => {
      const key = VALUES.get(field);
      return (
        <tr key={`${lead} ${field}`}>
          <td>{name}</td>
          <td>{key ? t(key) : field}</td>
          <td>{before || empty}</td>
          <td>{after || empty}</td>
        </tr>
      );
    }),
  );
  return (
    <Sheet title={t("listFileChanges")}>
      <Table title="listFileChanges" headings={["name", "column", "listFileBefore", "listFileAfter"]}>
        {rows}
      </Table>
    </Sheet>
  );
}

function Preview({ report: { columns, first } }: { report: Http.ListReport }): ReactElement {
  const { t } = useText();
  const consentText = useConsentText();
  return (
    <Sheet title={t("planFirstLeads")}>
      <div className="row plan-columns">
        {[...columns.entries()].map(
          ([place, column]) =>
            column.field && (
              <span key={place}>
                <b>{column.heading}</b> → {t("planAsField", { field: column.field })}
              </span>
            ),
        )}
      </div>
      <Table title="planFirstLeads" headings={["name", "planPhone", "planZone", "planConsent"]}>
        {first.map(({ name, phones, time_zone, consent }) => (
          <tr key={phones[0]}>
            <td>{name}</td>
            <td>{phones.join(", ")}</td>
            <td>{time_zone?.replace(/,\s*/g, ", ")}</td>
            <td>{consentText(consent)}</td>
          </tr>
        ))}
      </Table>
    </Sheet>
  );
}
