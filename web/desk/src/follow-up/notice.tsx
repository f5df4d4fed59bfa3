// The SMS or mail for people whom a campaign could not reach, and what became of those messages.

import { Alert, Button, Input } from "antd";
import { type ReactElement, useId, useState } from "react";
import type { Http } from "tandem-client";

import { CAMPAIGNS, POLL_MS, send } from "../campaigns/api";
import { useDesk, useText } from "../context";
import { useWork } from "../orders/asking";
import { Wrong } from "../orders/parts";
import { Figure, Sheet } from "../parts";
import { useGet } from "../query";
import type { Key } from "../text";
import { useChoices } from "./api";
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
  const { api } = useDesk();
  const { t } = useText();
  const { isBusy, error, does } = useWork();
  const path = `/${campaign}/unreached-notice`;
  const { answer, error: unread } = useGet<Http.UnreachedNoticeStatus>(CAMPAIGNS + path, { everyMs: POLL_MS });
  const choices = useChoices().answer;
  const [draft, setDraft] = useState<Http.UnreachedNotice>();
  const notice = draft ?? answer?.notice;
  const channel = choices?.channels[0]?.id;
  const save = (json?: Http.UnreachedNotice): void =>
    does(() => send(api, json ? "PUT" : "DELETE", path, json).then(() => setDraft(undefined)));
  return (
    <Sheet title={t("unreachedTitle")} data-testid="unreached-notice">
      <div className="stack">
        <div className="soft">{t(choices && !channel ? "unreachedNoChannel" : "unreachedHelp")}</div>
        {unread && <Alert type="error" showIcon title={unread} />}
        {notice && choices && <NoticeFields notice={notice} change={setDraft} choices={choices} />}
        <div className="row">
          {answer && !notice && channel && <Button onClick={() => setDraft({ channel })}>{t("unreachedAdd")}</Button>}
          {draft && (
            <>
              <Button type="primary" loading={isBusy} onClick={() => save(draft)}>
                {t("keep")}
              </Button>
              <Button onClick={() => setDraft(undefined)}>{t("cancel")}</Button>
            </>
          )}
          {answer?.notice && !draft && (
            <Button loading={isBusy} onClick={() => save()}>
              {t("unreachedRemove")}
            </Button>
          )}
        </div>
        <Wrong error={error} />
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
  const id = useId();
  const template = templates.find((one) => one.id === notice.template);
  return (
    <div className="source-fields">
      <Choice
        label="unreachedChannel"
        options={channels.map((one) => ({ value: one.id, label: one.name }))}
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
      <div className="source-field source-wide">
        <label htmlFor={id}>{t("unreachedText")}</label>
        <Input.TextArea
          id={id}
          autoSize={{ minRows: 2, maxRows: 12 }}
          disabled={template !== undefined}
          value={template?.text ?? notice.text ?? ""}
          onChange={(event) => change({ channel: notice.channel, text: event.target.value })}
        />
        <div className="soft small">{t("unreachedVariables", { variables: VARIABLES })}</div>
      </div>
    </div>
  );
}

function Counts({ status: { counts, failures } }: { status: Http.UnreachedNoticeStatus }): ReactElement | null {
  const { t } = useText();
  const counted = new Map(Object.entries(counts));
  if (counted.size === 0) return null;
  return (
    <>
      <div className="source-figures">
        {Object.entries(STATES)
          .filter(([state]) => counted.has(state))
          .map(([state, label]) => (
            <Figure key={state} title={t(label)} value={counted.get(state)} />
          ))}
      </div>
      <ul className="source-notes">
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
