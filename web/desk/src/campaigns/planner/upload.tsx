// Loads a spreadsheet as a list of a campaign, after a preview that explains what happens to each row.

import { Alert, Button, Checkbox } from "antd";
import { type ReactElement, useState } from "react";
import type { Http } from "tandem-client";

import { useText } from "../../context";
import { FilePreview } from "../../imports/preview";
import { Figure, Mark, Sheet } from "../../parts";
import { CAMPAIGNS, type Campaign } from "../api";
import { ConsentValues } from "./consent";
import { Chooser, Skipped, TextOption, useImport } from "./importing";

/** National numbers of these rule sets' countries begin with neither + nor 0, so a file needs the code. */
const COUNTRY_CODES: Record<string, string> = { USA: "1", China: "86" };

export function ListUpload({ campaign: { number, settings } }: { campaign: Campaign }): ReactElement {
  const { t } = useText();
  const [code, setCode] = useState(COUNTRY_CODES[settings.rules.name] ?? "");
  const [allowsUnknown, setAllowsUnknown] = useState(false);
  const [named, setNamed] = useState<{ file: File | undefined; name: string }>();
  const options = {
    country_code: code.trim(),
    allow_unknown_numbers: String(allowsUnknown),
  };
  const upload = useImport<Http.ListReport>(`${CAMPAIGNS}/${number}/lists/import?${new URLSearchParams(options)}`);
  const {
    sheet: { file },
    report,
    isDone,
    isBusy,
  } = upload;
  const name = named && named.file === file ? named.name : (file?.name.replace(/\.\w+$/, "").slice(0, 100) ?? "");
  const { loaded = 0, added_to_do_not_call = 0 } = report?.counts ?? {};
  const load = (): void =>
    upload.run({ name }, (first, result) => ({ ...first, ...(result as Pick<Http.ListReport, "counts">) }));
  return (
    <div className="stack">
      {isDone && (
        <div role="status">
          <Mark tone={loaded > 0 ? "free" : "held"}>{t("planLoaded", { count: loaded })}</Mark>
        </div>
      )}
      <Chooser of={upload} hint={t("planFileHelp")}>
        <TextOption label={t("planListName")} value={name} change={(typed) => setNamed({ file, name: typed })} />
        <TextOption label={t("planCountryCode")} help={t("planCountryCodeHelp")} value={code} change={setCode} />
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
          <WithoutConsent report={report} isNeeded={settings.rules.needs_consent} />
          {!isDone && <ConsentValues campaign={number} values={report.consent_values} onDecided={upload.sheet.again} />}
          <Counts report={report}>
            {!isDone && (
              <Button type="primary" loading={isBusy} disabled={loaded + added_to_do_not_call === 0} onClick={load}>
                {t("planLoad", { count: loaded })}
              </Button>
            )}
          </Counts>
          <Skipped report={report} />
        </>
      )}
      <FilePreview of={upload.sheet} isLocked={isBusy || isDone} />
      {report && !isDone && <Preview report={report} />}
    </div>
  );
}

function WithoutConsent({ report, isNeeded }: { report: Http.ListReport; isNeeded: boolean }): ReactElement | null {
  const { t } = useText();
  const count = report.counts.without_consent ?? 0;
  if (count === 0 || !(isNeeded || report.columns.some(({ becomes }) => becomes === "consent"))) return null;
  return (
    <Alert type="warning" showIcon title={t(isNeeded ? "planWithoutConsent" : "planConsentNotNeeded", { count })} />
  );
}

function Counts({ report, children }: { report: Http.ListReport; children: ReactElement | false }): ReactElement {
  const { t, language } = useText();
  const { rows = 0, loaded = 0 } = report.counts;
  return (
    <Sheet data-testid="counts">
      <div className="plan-figures">
        <Figure title={t("planRows")} value={rows} />
        <Figure title={t("planLeads")} value={loaded} tone="free" />
        <Figure title={t("planSkipped")} value={rows - loaded} tone={rows > loaded ? "talks" : undefined} />
        {children}
      </div>
      <ul className="plan-notes">
        {(language === "zh" ? report.notes_zh : report.notes).map((note) => (
          <li key={note}>{note}</li>
        ))}
      </ul>
    </Sheet>
  );
}

function Preview({ report: { columns, first } }: { report: Http.ListReport }): ReactElement {
  const { t } = useText();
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
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: a table that scrolls must be reachable by keyboard. */}
      <section className="wide" tabIndex={0} aria-label={t("planFirstLeads")}>
        <table className="list plan-table">
          <thead>
            <tr>
              {(["name", "planPhone", "planZone", "planConsent"] as const).map((key) => (
                <th key={key}>{t(key)}</th>
              ))}
            </tr>
          </thead>
          <tbody>
            {first.map(({ name, phones, time_zone, consent }) => (
              <tr key={phones[0]}>
                <td>{name}</td>
                <td>{phones.join(", ")}</td>
                <td>{time_zone?.replace(/,\s*/g, ", ")}</td>
                <td>{consent}</td>
              </tr>
            ))}
          </tbody>
        </table>
      </section>
    </Sheet>
  );
}
