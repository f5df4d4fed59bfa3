// Adds a list that is filled from a source, after a preview of what it would get.

import { Alert, Button, Checkbox, Drawer, Radio } from "antd";
import { type ReactElement, useState } from "react";
import type { Http } from "tandem-client";

import { CAMPAIGNS, send, useCampaign } from "../campaigns/api";
import { ConsentValues } from "../campaigns/planner/consent";
import { useDesk, useText } from "../context";
import { errorText } from "../errors";
import { newId, useWork } from "../orders/asking";
import { Wrong } from "../orders/parts";
import { Figure, Sheet } from "../parts";
import type { Key } from "../text";
import { type Kind, type Origin, useChoices } from "./api";
import { Choice, TextField } from "./inputs";
import { KINDS, Notes, SKIPS } from "./list-source";
import { CustomerFields, MissedCallFields, type OriginProps, WorkOrderFields } from "./record-fields";
import { NO_TABLE, TableFields } from "./table-fields";

const INTERVALS: Record<string, Key> = {
  once: "sourceOnce",
  10: "sourceEvery10Seconds",
  60: "sourceEveryMinute",
  900: "sourceEvery15Minutes",
  3600: "sourceEveryHour",
  86400: "sourceEveryDay",
};

function blank(kind: Kind, choices: Http.FollowUpChoices): Http.NewListSource {
  switch (kind) {
    case "customers":
      return { from: { kind } };
    case "missed-calls":
      return { from: { kind, delay_minutes: 5, within_hours: 24 }, every_seconds: 10 };
    case "work-orders":
      return { from: { kind, types: [], delay_minutes: 60, within_hours: 24 }, every_seconds: 60 };
    case "database":
      return { from: { kind, database: choices.databases[0] ?? "", ...NO_TABLE }, every_seconds: 900 };
  }
}

export function AddSourceList({ campaign, onAdded }: { campaign: number; onAdded?: () => void }): ReactElement {
  const { t } = useText();
  const [isOpen, setOpen] = useState(false);
  const added = (): void => {
    setOpen(false);
    onAdded?.();
  };
  return (
    <>
      <Button onClick={() => setOpen(true)}>{t("sourceAdd")}</Button>
      {isOpen && (
        <Drawer open size={820} title={t("sourceAdd")} mask={{ closable: false }} onClose={() => setOpen(false)}>
          <Loaded campaign={campaign} added={added} />
        </Drawer>
      )}
    </>
  );
}

interface FormProps {
  campaign: number;
  added: () => void;
}

function Loaded(props: FormProps): ReactElement | null {
  const { answer, error } = useChoices();
  if (answer) return <SourceForm {...props} choices={answer} />;
  return error ? <Alert type="error" showIcon title={error} /> : null;
}

function OriginFields({ from, ...others }: OriginProps<Origin>): ReactElement {
  switch (from.kind) {
    case "customers":
      return <CustomerFields from={from} {...others} />;
    case "missed-calls":
      return <MissedCallFields from={from} {...others} />;
    case "work-orders":
      return <WorkOrderFields from={from} {...others} />;
    case "database":
      return <TableFields from={from} {...others} />;
  }
}

function SourceForm({ campaign, added, choices }: FormProps & { choices: Http.FollowUpChoices }): ReactElement {
  const { api } = useDesk();
  const { t } = useText();
  const { isBusy, error, does } = useWork();
  const settings = useCampaign(campaign).answer?.settings;
  const [source, setSource] = useState(blank("customers", choices));
  const [typedName, setName] = useState<string>();
  // A preview holds only for the source that it was made of. Its id keeps a repeated request from adding two lists.
  const [seen, setSeen] = useState<{ source: Http.NewListSource; preview: Http.SourcePreview; id: string }>();
  const { from } = source;
  const current = seen?.source === source ? seen : undefined;
  const name = typedName ?? ((from.kind === "database" && from.table) || t(KINDS[from.kind][0]));
  const questions = [...(settings?.questions ?? []), ...(settings?.form ?? [])].map((one) => one.name);
  const change = (more: Partial<Http.NewListSource>): void => setSource({ ...source, ...more });
  const isComplete =
    from.kind === "database"
      ? from.key_column !== "" && from.phone_columns.length > 0
      : from.kind !== "work-orders" || from.types.length > 0;
  async function preview(): Promise<void> {
    const path = `${CAMPAIGNS}/${campaign}/sources/preview`;
    setSeen({ source, id: newId(), preview: await api.ask(path, { method: "POST", json: source }) });
  }
  const add = (): Promise<void> =>
    send(api, "POST", `/${campaign}/sources?command=${current?.id}`, { ...source, name }).then(added);
  return (
    <div className="stack">
      <Radio.Group
        optionType="button"
        aria-label={t("sourceKind")}
        options={Object.entries(KINDS).map(([value, [label]]) => ({ value, label: t(label) }))}
        value={from.kind}
        onChange={(event) => setSource(blank(event.target.value, choices))}
      />
      <div className="soft">{t(KINDS[from.kind][1])}</div>
      <Sheet>
        <div className="source-fields">
          <OriginFields
            from={from}
            change={(more) => change({ from: { ...from, ...more } as Origin })}
            choices={choices}
            questions={questions}
          />
        </div>
      </Sheet>
      <Sheet>
        <div className="source-fields">
          <TextField label="sourceListName" value={name} change={setName} />
          <Choice
            label="sourceRead"
            options={Object.entries(INTERVALS).map(([value, label]) => ({ value, label: t(label) }))}
            value={String(source.every_seconds ?? "once")}
            change={(every) => change({ every_seconds: Number(every) || null })}
          />
          <TextField
            label="sourceConsent"
            help="sourceConsentHelp"
            value={source.consent}
            change={(consent) => change({ consent: consent || null })}
          />
          <Checkbox
            className="source-wide"
            checked={source.allow_unknown_numbers ?? false}
            onChange={(event) => change({ allow_unknown_numbers: event.target.checked })}
          >
            {t("sourceAllowUnknown")}
          </Checkbox>
        </div>
      </Sheet>
      <div className="row">
        <Button
          type={current ? "default" : "primary"}
          loading={isBusy && !current}
          disabled={!isComplete}
          onClick={() => does(preview)}
        >
          {t("sourcePreview")}
        </Button>
        {current && (
          <Button type="primary" loading={isBusy} onClick={() => does(add)}>
            {t("sourceAddList")}
          </Button>
        )}
      </div>
      <Wrong error={error} />
      <ConsentValues campaign={campaign} values={current?.preview.consent_values} onDecided={preview} />
      {current && <Preview preview={current.preview} />}
    </div>
  );
}

function Preview({ preview }: { preview: Http.SourcePreview }): ReactElement {
  const { t, language } = useText();
  const { rows = 0, loaded = 0 } = preview.counts;
  return (
    <Sheet title={t("sourcePreview")} data-testid="source-preview">
      <div className="stack" role="status">
        <div className="source-figures">
          <Figure title={t("sourceRows")} value={rows} />
          <Figure title={t("sourceLeads")} value={loaded} tone="free" />
          <Figure title={t("sourceSkipped")} value={rows - loaded} tone={rows > loaded ? "talks" : undefined} />
        </div>
        {preview.is_partial && <Alert type="info" showIcon title={t("sourcePartial")} />}
        <Notes of={preview} />
        <ul className="source-notes soft">
          {[...preview.problems.entries()].map(([place, { key, reason, error }]) => (
            <li key={place}>
              {key}
              {t("colon")}
              {reason === "invalid" ? errorText(language, error) : t(SKIPS[reason])}
            </li>
          ))}
        </ul>
        {preview.first.length > 0 && (
          <table className="list">
            <thead>
              <tr>
                <th>{t("name")}</th>
                <th>{t("sourcePhone")}</th>
                <th>{t("sourceVariables")}</th>
              </tr>
            </thead>
            <tbody>
              {preview.first.map(({ name, phones, fields = {} }) => (
                <tr key={phones[0]}>
                  <td>{name}</td>
                  <td>{phones.join(", ")}</td>
                  <td className="source-notes">
                    {Object.entries(fields)
                      .map(([field, value]) => `{${field}} ${value}`)
                      .join(" · ")}
                  </td>
                </tr>
              ))}
            </tbody>
          </table>
        )}
      </div>
    </Sheet>
  );
}
