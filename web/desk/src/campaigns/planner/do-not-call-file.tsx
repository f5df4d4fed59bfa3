// Imports a file into the do-not-call list, for all calls or for those of one purpose.

import { Alert, Button } from "antd";
import { type ReactElement, useState } from "react";
import type { Http } from "tandem-client";

import { useText } from "../../context";
import { FilePreview } from "../../imports/preview";
import { Figure, Mark, Sheet } from "../../parts";
import type { Key } from "../../text";
import { PURPOSES } from "../rules/purposes";
import { ChoiceOption, Chooser, Skipped, TextOption, useImport } from "./importing";

const COUNTS: [keyof Http.DoNotCallCounts, Key][] = [
  ["added", "new"],
  ["already_listed", "planDncAlready"],
  ["duplicates", "planDncRepeated"],
  ["invalid", "planSkipped"],
];

export function DoNotCallFile(): ReactElement {
  const { t } = useText();
  const [code, setCode] = useState("");
  const [purpose, setPurpose] = useState<Http.CallPurpose | "all">("all");
  const query = { country_code: code.trim(), purpose: purpose === "all" ? null : purpose };
  const upload = useImport("POST /campaigns/do-not-call/import", { query });
  const { report, isDone, isBusy } = upload;
  const { added = 0, unknown = 0, for_one_purpose = 0 } = report?.counts ?? {};
  const run = (): void => upload.run({}, (first, counts) => ({ ...first, counts: counts as Http.DoNotCallCounts }));
  return (
    <div className="stack">
      <Sheet title={t("planDncImport")}>
        <div className="stack">
          {isDone && (
            <div role="status">
              <Mark tone="free">{t("planDncImported", { count: added })}</Mark>
            </div>
          )}
          <Chooser of={upload} hint={t("planDncFileHelp")}>
            <TextOption label={t("countryCode")} help={t("planCountryCodeHelp")} value={code} change={setCode} />
            <ChoiceOption
              label={t("listFilePurpose")}
              help={t("listFilePurposeHelp")}
              choices={{ all: "ruleAllCalls", ...PURPOSES }}
              value={purpose}
              change={setPurpose}
            />
          </Chooser>
          {report && (
            <div className="plan-figures">
              {COUNTS.map(([count, key]) => (
                <Figure key={count} title={t(key)} value={report.counts[count] ?? 0} />
              ))}
              {!isDone && (
                <Button loading={isBusy} disabled={added === 0} onClick={run}>
                  {t("importNow", { count: added })}
                </Button>
              )}
            </div>
          )}
          {for_one_purpose > 0 && (
            <Alert type="info" showIcon title={t("listFileOnePurpose", { count: for_one_purpose })} />
          )}
          {unknown > 0 && <Alert type="warning" showIcon title={t("planDncUnknown", { count: unknown })} />}
        </div>
      </Sheet>
      <FilePreview of={upload.sheet} isLocked={isBusy || isDone} />
      {report && <Skipped report={report} />}
    </div>
  );
}
