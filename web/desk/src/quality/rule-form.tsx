// Edits an inspection rule, and tries it on past contacts.

import { Button, Checkbox, Input } from "antd";
import { type ReactElement, useState } from "react";
import type { Http } from "tandem-client";

import { linkTo } from "../address";
import { useText } from "../context";
import { Field, ManyOf, NameField, NumberField, OneOf } from "../inbox/settings/fields";
import { isSame } from "../merge";
import { Wrong } from "../orders/parts";
import { When } from "../parts";
import { useRead } from "../read";
import type { Key } from "../text";
import { type Choices, KINDS } from "./api";
import { detailOf } from "./parts";

const TRIAL_WITHIN_MS = 120_000;

interface Check {
  name: Key;
  /** What its limit counts, and a usual one. Without it, it has phrases or a question. */
  limit?: [Key, number];
}

export const CHECKS: Record<Http.InspectionCheck, Check> = {
  "agent-says": { name: "qaAgentSays" },
  "customer-says": { name: "qaCustomerSays" },
  "never-says": { name: "qaNeverSays" },
  "no-greeting": { name: "qaNoGreeting" },
  "no-closing": { name: "qaNoClosing" },
  "promised-order": { name: "qaPromisedOrder" },
  silence: { name: "qaSilence", limit: ["qaSeconds", 20] },
  "talk-over": { name: "qaTalkOver", limit: ["qaSeconds", 5] },
  speed: { name: "qaSpeed", limit: ["qaPerMinute", 240] },
  "long-hold": { name: "qaLongHold", limit: ["qaSeconds", 120] },
  transfers: { name: "qaTransfers", limit: ["qaTimes", 2] },
  "agent-hangs-up": { name: "qaAgentHangsUp", limit: ["qaWithinSeconds", 30] },
  question: { name: "qaAsk" },
};

export const NEW_RULE: Http.InspectionRule = { name: "", check: "agent-says", kinds: ["call"] };

const isOnlyForCalls = (check: Http.InspectionCheck): boolean =>
  check === "promised-order" || CHECKS[check].limit !== undefined;

interface Props {
  rule: Http.InspectionRule;
  edit: (changes: Partial<Http.InspectionRule>) => void;
  choices: Choices;
}

export function RuleForm({ rule, edit, choices }: Props): ReactElement {
  const { t } = useText();
  const { check, kinds } = rule;
  const { limit } = CHECKS[check];
  const needsWords = kinds.includes("call") && (!limit || check === "speed");

  function choose(check: Http.InspectionCheck): void {
    edit({ check, limit: CHECKS[check].limit?.[1] ?? 0, kinds: isOnlyForCalls(check) ? ["call"] : kinds });
  }
  return (
    <>
      <div className="order-fields">
        <NameField label={t("qaName")} value={rule.name} change={(name) => edit({ name })} />
        <OneOf
          label={t("qaCheck")}
          value={check}
          options={Object.entries(CHECKS).map(([value, { name }]) => ({ value, label: t(name) }))}
          change={(chosen) => choose(chosen as Http.InspectionCheck)}
        />
        {limit && (
          <NumberField
            label={t(limit[0])}
            min={1}
            max={3_600}
            value={rule.limit || null}
            change={(limit) => edit({ limit: limit ?? 0 })}
          />
        )}
        {!isOnlyForCalls(check) && (
          <ManyOf
            label={t("qaContact")}
            value={kinds}
            options={Object.entries(KINDS).map(([value, key]) => ({ value, label: t(key) }))}
            change={(kinds) => edit({ kinds: kinds as Http.ContactKind[] })}
          />
        )}
        <ManyOf
          label={t("qaOnlyQueues")}
          value={rule.queues ?? []}
          options={choices.queues}
          change={(queues) => edit({ queues })}
        />
      </div>
      {check === "question" && (
        <Field label={t("qaAskLabel")}>
          {(id) => (
            <Input
              id={id}
              maxLength={500}
              value={rule.question ?? ""}
              onChange={(event) => edit({ question: event.target.value })}
            />
          )}
        </Field>
      )}
      {!limit && check !== "question" && (
        <ManyOf
          label={t("qaPhrases")}
          hint={t("qaPhrasesHint")}
          value={rule.phrases ?? []}
          change={(phrases) => edit({ phrases })}
        />
      )}
      {needsWords && choices.known?.has_transcripts === false && (
        <div className="notice">{t("qaNeedsTranscripts")}</div>
      )}
      {(check === "silence" || check === "talk-over") && <div className="soft small">{t("qaNeedsRecording")}</div>}
      {check === "question" && choices.known?.has_model === false && <div className="notice">{t("qaNeedsModel")}</div>}
      <div className="row">
        <Checkbox checked={rule.alerts ?? false} onChange={(event) => edit({ alerts: event.target.checked })}>
          {t("qaAlerts")}
        </Checkbox>
        <Checkbox checked={rule.is_off ?? false} onChange={(event) => edit({ is_off: event.target.checked })}>
          {t("ruleOff")}
        </Checkbox>
      </div>
      <Trial rule={rule} choices={choices} />
    </>
  );
}

function Trial({ rule, choices }: Omit<Props, "edit">): ReactElement {
  const { t } = useText();
  const json = { ...rule, name: t("qaRule"), alerts: false, is_off: false };
  const [tried, setTried] = useState<Http.InspectionRule>();
  const isTried = isSame(tried, json);
  // A trial reads many contacts, so it runs only on a click.
  const options = { isFrozen: true, timeoutMs: TRIAL_WITHIN_MS };
  const {
    answer: trial,
    error,
    isFetching,
    again,
  } = useRead("POST /quality/trials", isTried ? { json } : undefined, options);
  return (
    <div data-testid="trial">
      <div className="row">
        <Button loading={isFetching} onClick={() => (isTried ? again() : setTried(json))}>
          {t("qaTry")}
        </Button>
        <span role="status">
          {trial && t("qaTried", { found: trial.found, tried: trial.tried, unchecked: trial.unchecked })}
        </span>
      </div>
      <Wrong error={error} />
      <ul className="staff-items">
        {trial?.examples.map(({ kind, contact, evidence }) => (
          <li key={`${kind} ${contact}`}>
            <a href={linkTo.inspected(kind, contact)} target="_blank" rel="noreferrer">
              <When at={evidence.from} />{" "}
              {[t(KINDS[kind]), choices.nameOf(evidence.agent), detailOf(t, evidence)].filter(Boolean).join(" · ")}
            </a>
          </li>
        ))}
      </ul>
    </div>
  );
}
