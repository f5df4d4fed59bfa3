// Adds a list that is filled from a source, after a preview of what it would get.

import { Alert, Button, Checkbox, Drawer, Radio } from "antd";
import { type ReactElement, useState } from "react";
import type { Http } from "tandem-client";
import { useFilters } from "../address";
import { statePath, useCampaign } from "../campaigns/api";
import { Notes, Table } from "../campaigns/parts";
import { ConsentValues } from "../campaigns/planner/consent";
import { useDesk, useText } from "../context";
import { errorText } from "../errors";
import { FormNotice, useForm } from "../form";
import { isSame } from "../merge";
import { Wrong } from "../orders/parts";
import { Figure, Sheet } from "../parts";
import { useRead } from "../read";
import type { Key } from "../text";
import { useWrite } from "../write";
import type { Kind, Origin } from "./api";
import { Choice, TextField } from "./inputs";
import { KINDS, SKIPS } from "./list-source";
import { CustomerFields, MissedCallFields, type OriginProps, WorkOrderFields } from "./record-fields";
import { NO_TABLE, TableFields } from "./table-fields";

const INTERVALS: Record<string, Key> = {
  once: "sourceOnce",
  10: "sourceEvery10Seconds",
  60: "sourceEveryMinute",
  900: "sourceEvery15Minutes",
  3600: "everyHour",
  86400: "everyDay",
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

/** The address says that the drawer is open, so that a question about unsaved changes can lead back to it. */
export function AddSourceList({ campaign }: { campaign: number }): ReactElement {
  const { t } = useText();
  const [{ dialog }, setFilters] = useFilters();
  const { answer, error } = useRead("GET /follow-up/choices", dialog === "source" ? {} : undefined);
  const close = (): void => setFilters({ dialog: "" });
  return (
    <>
      <Button onClick={() => setFilters({ dialog: "source" })}>{t("sourceAdd")}</Button>
      {dialog === "source" && (
        <Drawer open size={820} title={t("sourceAdd")} mask={{ closable: false }} onClose={close}>
          <Wrong error={error} />
          {answer && <SourceForm campaign={campaign} choices={answer} close={close} />}
        </Drawer>
      )}
    </>
  );
}

interface FormProps {
  campaign: number;
  choices: Http.FollowUpChoices;
  close: () => void;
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

function SourceForm({ campaign, choices, close }: FormProps): ReactElement {
  const { api } = useDesk();
  const { t } = useText();
  const { run, isBusy, error } = useWrite({ isInline: true });
  const settings = useCampaign(campaign).answer?.settings;
  const form = useForm({
    name: `campaign.${campaign}.source`,
    saved: blank("customers", choices),
    about: statePath(campaign),
  });
  const { name: typedName, ...source } = form.value;
  const { change } = form;
  // A preview holds only for the source that it was made of.
  const [seen, setSeen] = useState<{ source: Http.NewListSource; preview: Http.SourcePreview }>();
  const { from } = source;
  const current = isSame(seen?.source, source) ? seen : undefined;
  const name = typedName ?? ((from.kind === "database" && from.table) || t(KINDS[from.kind][0]));
  const questions = [
    ...(settings?.questions ?? []).map((one) => ({ value: one.name, label: one.text })),
    ...(settings?.form ?? []).map((one) => ({ value: one.name, label: one.label })),
  ];
  const isComplete =
    from.kind === "database"
      ? from.key_column !== "" && from.phone_columns.length > 0
      : from.kind !== "work-orders" || from.types.length > 0;
  const path = { campaign };
  async function preview(): Promise<void> {
    setSeen({ source, preview: await api.call("POST /campaigns/{campaign}/sources/preview", { path, json: source }) });
  }
  // The list takes its rules and questions from the campaign's settings.
  const add = (): Promise<boolean> =>
    form.submit(async (_, call) => {
      await api.settle(`/campaigns/${campaign}`);
      await call("POST /campaigns/{campaign}/sources", { path, json: { ...source, name } });
      close();
    });
  function cancel(): void {
    form.discard();
    close();
  }
  return (
    <div className="stack">
      <Radio.Group
        optionType="button"
        aria-label={t("sourceKind")}
        options={Object.entries(KINDS).map(([value, [label]]) => ({ value, label: t(label) }))}
        value={from.kind}
        onChange={(event) => form.set(blank(event.target.value, choices))}
      />
      <div className="soft">{t(KINDS[from.kind][1])}</div>
      <Sheet>
        <div className="plan-fields">
          <OriginFields
            from={from}
            change={(more) => change({ from: { ...from, ...more } as Origin })}
            choices={choices}
            questions={questions}
          />
        </div>
      </Sheet>
      <Sheet>
        <div className="plan-fields">
          <TextField label="sourceListName" value={name} change={(name) => change({ name })} />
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
            className="plan-long"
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
          onClick={() => run(preview)}
        >
          {t("preview")}
        </Button>
        {current && (
          <Button type="primary" loading={form.isBusy} onClick={add}>
            {t("sourceAddList")}
          </Button>
        )}
        <Button onClick={cancel}>{t("cancel")}</Button>
      </div>
      <Wrong error={error} />
      <FormNotice form={form} />
      <ConsentValues campaign={campaign} values={current?.preview.consent_values} onDecided={preview} />
      {current && <Preview preview={current.preview} />}
    </div>
  );
}

function Preview({ preview }: { preview: Http.SourcePreview }): ReactElement {
  const { t, language } = useText();
  const { rows = 0, loaded = 0 } = preview.counts;
  return (
    <Sheet title={t("preview")} data-testid="source-preview">
      <div className="stack" role="status">
        <div className="plan-figures">
          <Figure title={t("sourceRows")} value={rows} />
          <Figure title={t("sourceLeads")} value={loaded} tone="free" />
          <Figure title={t("sourceSkipped")} value={rows - loaded} tone={rows > loaded ? "talks" : undefined} />
        </div>
        {preview.is_partial && <Alert type="info" showIcon title={t("sourcePartial")} />}
        <Notes of={preview} />
        <ul className="plan-notes soft">
          {[...preview.problems.entries()].map(([place, { key, reason, error }]) => (
            <li key={place}>
              {key}
              {t("colon")}
              {reason === "invalid" ? errorText(language, error) : t(SKIPS[reason])}
            </li>
          ))}
        </ul>
        {preview.first.length > 0 && (
          <Table title="sourceLeads" headings={["name", "phone", "sourceVariables"]}>
            {preview.first.map(({ name, phones, fields = {} }) => (
              <tr key={phones[0]}>
                <td>{name}</td>
                <td>{phones.join(", ")}</td>
                <td className="plan-notes">
                  {Object.entries(fields)
                    .map(([field, value]) => `{${field}} ${value}`)
                    .join(" · ")}
                </td>
              </tr>
            ))}
          </Table>
        )}
      </div>
    </Sheet>
  );
}
