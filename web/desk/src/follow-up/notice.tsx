// The SMS or mail for people whom a campaign could not reach, and what became of those messages.

import { Button, Input } from "antd";
import type { ReactElement } from "react";
import type { Http } from "tandem-client";
import { statePath } from "../campaigns/api";
import { Labelled } from "../campaigns/parts";
import { useText } from "../context";
import { FormNotice, useForm } from "../form";
import { useNames } from "../names";
import { Wrong } from "../orders/parts";
import { Figure, Sheet } from "../parts";
import { useRead } from "../read";
import type { Key } from "../text";
import { Choice, plain } from "./inputs";

const STATES: Record<string, Key> = {
  sent: "unreachedSent",
  waiting: "unreachedWaiting",
  "do-not-call": "sourceDoNotCall",
  "no-address": "unreachedNoAddress",
  "opted-out": "unreachedOptedOut",
  failed: "unreachedFailed",
};

const VARIABLES = "{name} {phone} {campaign} {caller_id} {reference}";

export function UnreachedNotice({ campaign }: { campaign: number }): ReactElement {
  const { t } = useText();
  const path = { campaign };
  const { answer, error } = useRead("GET /campaigns/{campaign}/unreached-notice", { path }, { throttleMs: 3_000 });
  const choices = useRead("GET /follow-up/choices", {}).answer;
  const form = useForm({
    name: `campaign.${campaign}.notice`,
    saved: answer && (answer.notice ?? null),
    about: statePath(campaign),
    save: (json, call) =>
      json
        ? call("PUT /campaigns/{campaign}/unreached-notice", { path, json })
        : call("DELETE /campaigns/{campaign}/unreached-notice", { path }),
  });
  const { value: notice, isDirty, isBusy } = form;
  const channel = choices?.channels[0]?.id;
  function remove(): void {
    form.set(null);
    void form.submit();
  }
  return (
    <Sheet title={t("unreachedTitle")} data-testid="unreached-notice">
      <div className="stack">
        <div className="soft">{t(choices && !channel ? "unreachedNoChannel" : "unreachedHelp")}</div>
        <Wrong error={error} />
        {notice && choices && <NoticeFields notice={notice} change={form.set} choices={choices} />}
        <div className="row">
          {answer && !notice && !isDirty && channel && (
            <Button onClick={() => form.set({ channel })}>{t("unreachedAdd")}</Button>
          )}
          {isDirty && (
            <>
              <Button type="primary" loading={isBusy} onClick={() => form.submit()}>
                {t("keep")}
              </Button>
              <Button onClick={form.discard}>{t("cancel")}</Button>
            </>
          )}
          {answer?.notice && !isDirty && (
            <Button loading={isBusy} onClick={remove}>
              {t("stopSending")}
            </Button>
          )}
        </div>
        <FormNotice form={form} />
        {answer && <Counts status={answer} />}
      </div>
    </Sheet>
  );
}

interface FieldsProps {
  notice: Http.UnreachedNotice;
  change: (notice: Http.UnreachedNotice) => void;
  choices: Http.FollowUpChoices;
}

function NoticeFields({ notice, change, choices: { channels, templates } }: FieldsProps): ReactElement {
  const { t } = useText();
  const nameOf = useNames();
  const template = templates.find((one) => one.id === notice.template);
  return (
    <div className="plan-fields">
      <Choice
        label="channel"
        options={channels.map((one) => ({ value: one.id, label: nameOf.of(one) }))}
        value={notice.channel}
        change={(channel) => change({ ...notice, channel })}
      />
      <Choice
        label="unreachedTemplate"
        isOptional
        options={plain(templates.map((one) => one.id))}
        value={notice.template}
        change={(chosen) => change({ channel: notice.channel, template: chosen || null })}
      />
      <Labelled isLong label={t("unreachedText")} help={t("unreachedVariables", { variables: VARIABLES })}>
        <Input.TextArea
          autoSize={{ minRows: 2, maxRows: 12 }}
          disabled={template !== undefined}
          value={template?.text ?? notice.text ?? ""}
          onChange={(event) => change({ channel: notice.channel, text: event.target.value })}
        />
      </Labelled>
    </div>
  );
}

function Counts({ status: { counts, failures } }: { status: Http.UnreachedNoticeStatus }): ReactElement | null {
  const { t } = useText();
  const counted = new Map(Object.entries(counts));
  if (counted.size === 0) return null;
  return (
    <>
      <div className="plan-figures">
        {Object.entries(STATES)
          .filter(([state]) => counted.has(state))
          .map(([state, label]) => (
            <Figure key={state} title={t(label)} value={counted.get(state)} />
          ))}
      </div>
      <ul className="plan-notes">
        {failures.map(({ lead, phone, error }) => (
          <li key={lead}>
            {phone}
            {t("colon")}
            {error}
          </li>
        ))}
      </ul>
    </>
  );
}
