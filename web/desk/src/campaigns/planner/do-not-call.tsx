// The do-not-call list, which holds for all campaigns: look a number up, add or remove it, and import a file.

import { Alert, Button, Popconfirm } from "antd";
import { type ReactElement, useState } from "react";
import type { Http } from "tandem-client";

import { useDesk, useText } from "../../context";
import { useShown } from "../../desk";
import { nameIn } from "../../house";
import { FilePreview } from "../../imports/preview";
import { codeOf, useWork } from "../../orders/asking";
import { Wrong } from "../../orders/parts";
import { Figure, Mark, Sheet, When } from "../../parts";
import { roleIn } from "../../rights";
import type { Key } from "../../text";
import { CAMPAIGNS } from "../api";
import { Chooser, Skipped, TextOption, useImport } from "./importing";

const PATH = `${CAMPAIGNS}/do-not-call`;

const COUNTS: [keyof Http.DoNotCallCounts, Key][] = [
  ["added", "planDncNew"],
  ["already_listed", "planDncAlready"],
  ["duplicates", "planDncRepeated"],
  ["invalid", "planSkipped"],
];

export function DoNotCall(): ReactElement {
  return (
    <div className="columns">
      <OneNumber />
      <ImportFile />
    </div>
  );
}

function OneNumber(): ReactElement {
  const { api, person, directory } = useDesk();
  const { t } = useText();
  const house = useShown(directory.house);
  const [phone, setPhone] = useState("");
  const [source, setSource] = useState("");
  const [found, setFound] = useState<{ phone: string; entry?: Http.DoNotCallEntry }>();
  const { isBusy, error, does } = useWork();
  const path = `${PATH}/${encodeURIComponent(phone.trim())}`;
  const shown = found?.phone === phone ? found : undefined;
  const entry = shown?.entry;

  async function lookUp(): Promise<void> {
    try {
      setFound({ phone, entry: await api.ask<Http.DoNotCallEntry>(path) });
    } catch (refusal) {
      if (codeOf(refusal) !== "not-found") throw refusal;
      setFound({ phone });
    }
  }
  async function add(): Promise<void> {
    setFound({ phone, entry: await api.ask<Http.DoNotCallEntry>(PATH, { method: "POST", json: { phone, source } }) });
    setSource("");
  }
  async function remove(): Promise<void> {
    await api.ask(path, { method: "DELETE" });
    setFound({ phone });
  }

  return (
    <Sheet title={t("planDncNumber")}>
      <form
        className="stack"
        onSubmit={(event) => {
          event.preventDefault();
          does(lookUp);
        }}
      >
        <TextOption label={t("planPhone")} help={t("planDncHelp")} value={phone} change={setPhone} />
        {!entry && (
          <TextOption label={t("planDncSource")} help={t("planDncSourceHelp")} value={source} change={setSource} />
        )}
        <div className="row">
          <Button type="primary" htmlType="submit" disabled={isBusy || !phone.trim()}>
            {t("planLookUp")}
          </Button>
          {!entry && (
            <Button disabled={isBusy || !phone.trim()} onClick={() => does(add)}>
              {t("planDncAdd")}
            </Button>
          )}
          {entry && roleIn(person, "campaigns") === "administrator" && (
            <Popconfirm
              title={t("planDncRemoveAsk", { phone: entry.phone })}
              description={t("planDncRemoveHelp")}
              okText={t("remove")}
              okButtonProps={{ danger: true }}
              onConfirm={() => does(remove)}
            >
              <Button danger>{t("planDncRemove")}</Button>
            </Popconfirm>
          )}
        </div>
        <Wrong error={error} />
        <div role="status">
          {shown && <Mark tone={entry ? "talks" : "free"}>{t(entry ? "planDncListed" : "planDncNotListed")}</Mark>}
          {entry && (
            <div>
              {entry.phone} · <When at={entry.at_ms} />
              {entry.added_by && ` · ${nameIn(house, entry.added_by)}`}
              {entry.source && ` · ${entry.source}`}
              {roleIn(person, "campaigns") !== "administrator" && (
                <div className="soft">{t("planDncOnlyAdministrator")}</div>
              )}
            </div>
          )}
        </div>
      </form>
    </Sheet>
  );
}

function ImportFile(): ReactElement {
  const { t } = useText();
  const [code, setCode] = useState("");
  const upload = useImport<Http.DoNotCallReport>(
    `${PATH}/import?${new URLSearchParams({ country_code: code.trim() })}`,
  );
  const { report, isDone, isBusy } = upload;
  const { added = 0, unknown = 0 } = report?.counts ?? {};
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
            <TextOption label={t("planCountryCode")} help={t("planCountryCodeHelp")} value={code} change={setCode} />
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
          {unknown > 0 && <Alert type="warning" showIcon title={t("planDncUnknown", { count: unknown })} />}
        </div>
      </Sheet>
      <FilePreview of={upload.sheet} isLocked={isBusy || isDone} />
      {report && <Skipped report={report} />}
    </div>
  );
}
