// A new campaign in three steps: its basics, its spreadsheet, and the start.

import { Alert, Button, Spin, Steps } from "antd";
import type { ReactElement } from "react";
import { linkTo, useFilters, useNavigateIfShown } from "../../address";
import { useText } from "../../context";
import { AddSourceList } from "../../follow-up";
import { FormNotice, useForm } from "../../form";
import { Wrong } from "../../orders/parts";
import { Head, Sheet } from "../../parts";
import { useRead } from "../../read";
import { useWrite } from "../../write";
import { type Campaign, type Settings, useCampaign } from "../api";
import { CallerIdField, IdentityFields, ModeField, Prerequisites, QueueField, RuleSetField } from "./basics";
import { Field, FormContext, useFields } from "./inputs";
import { ZONES } from "./settings";
import { useAdvance } from "./status";
import { ListUpload } from "./upload";

function Progress({ current }: { current: number }): ReactElement {
  const { t } = useText();
  const items = (["planStepBasics", "list", "planStart"] as const).map((key) => ({ title: t(key) }));
  return <Steps size="small" responsive={false} current={current} items={items} />;
}

/** With `?copy=7`, it begins with the settings of that campaign. */
export function NewCampaign(): ReactElement {
  const { t, language } = useText();
  const [{ copy }] = useFilters();
  const { answer: original, error } = useCampaign(copy ? Number(copy) : undefined);
  const { queues = [], time_zone } = useRead("GET /campaigns/choices", {}).answer ?? {};
  const blank: Partial<Settings> = original
    ? { ...original.settings, name: t("planCopyOf", { name: original.settings.name }), from_ms: null, until_ms: null }
    : {
        mode: "progressive",
        language,
        time_zone: time_zone ?? Intl.DateTimeFormat().resolvedOptions().timeZone,
        queue: queues.length === 1 ? (queues[0] ?? null) : null,
      };
  return (
    <div className="plan stack plan-setup">
      <Head title={t("planNew")} />
      <Progress current={0} />
      <Prerequisites />
      <Wrong error={error} />
      {original && <Alert type="info" showIcon title={t("planCopyHelp", { name: original.settings.name })} />}
      {copy && !original ? !error && <Spin /> : <Basics key={copy} name={`campaign.new.${copy ?? ""}`} blank={blank} />}
    </div>
  );
}

function Basics({ name, blank }: { name: string; blank: Partial<Settings> }): ReactElement {
  const { t } = useText();
  const navigate = useNavigateIfShown();
  const form = useForm({
    name,
    saved: blank,
    async save(json, call) {
      const { number } = await call("POST /campaigns", { json });
      navigate(`/campaigns/${number}/setup`, { replace: true });
    },
  });
  const fields = useFields(form);
  const { values, fault } = fields;
  return (
    <form
      className="sheet stack"
      onSubmit={(event) => {
        event.preventDefault();
        void form.submit();
      }}
    >
      <FormContext value={fields}>
        <Field at="name" />
        <ModeField />
        <IdentityFields />
        {values.mode === "agentless" && !values.flow && <Field at="message" />}
        <div className="plan-fields">
          <QueueField />
          <CallerIdField />
          <Field at="time_zone" options={ZONES} />
        </div>
        <RuleSetField />
      </FormContext>
      <FormNotice form={{ ...form, error: fault?.text }} />
      <div className="row">
        <Button type="primary" htmlType="submit" loading={form.isBusy}>
          {t("planContinue")}
        </Button>
        <Button href="#/campaigns" onClick={form.discard}>
          {t("cancel")}
        </Button>
        <span className="soft">{t("planDefaultsHelp")}</span>
      </div>
    </form>
  );
}

/** The second and third step. The report of the list stays on the screen, with its skipped rows. */
export function Setup({ campaign }: { campaign: Campaign }): ReactElement {
  const { t } = useText();
  const navigate = useNavigateIfShown();
  const { run, isBusy, error } = useWrite({ isInline: true });
  const advanceTo = useAdvance(campaign);
  const { number, settings, lists } = campaign;
  const hasList = lists.some(({ state }) => state !== "loading");
  const begin = (): void => void run(() => advanceTo("running").then(() => navigate(`/campaigns/${number}`)));
  return (
    <div className="plan stack plan-setup">
      <Head title={settings.name}>
        <AddSourceList campaign={number} />
        <Button href={linkTo.campaign(number)}>{t("planLater")}</Button>
      </Head>
      <Progress current={hasList ? 2 : 1} />
      {hasList && (
        <Sheet title={t("planReady")}>
          <p>{t("planReadyHelp")}</p>
          <div className="row">
            <Button type="primary" loading={isBusy} onClick={begin}>
              {t("planApproveAndStart")}
            </Button>
            {settings.mode === "agentless" && (
              <Button href={`${linkTo.campaign(number)}/questions`}>{t("planAddQuestions")}</Button>
            )}
            <Button href={`${linkTo.campaign(number)}/settings`}>{t("planCheckSettings")}</Button>
          </div>
          <Wrong error={error} />
        </Sheet>
      )}
      <ListUpload campaign={campaign} />
    </div>
  );
}
