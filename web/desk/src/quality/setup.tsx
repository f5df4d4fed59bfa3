// The settings of quality inspection: score cards, inspection rules and sampling rules. They are saved together.

import "../inbox/inbox.css";

import { App, Checkbox, Spin } from "antd";
import type { ReactElement } from "react";
import type { Http } from "tandem-client";

import { useText } from "../context";
import { SaveBar, useForm } from "../form";
import { ManyOf, NameField, NumberField, OneOf } from "../inbox/settings/fields";
import { OrderedList } from "../inbox/settings/ordered-list";
import { Wrong } from "../orders/parts";
import { Hint, Sheet } from "../parts";
import { useRead } from "../read";
import { type Choices, KINDS } from "./api";
import { CardForm, NEW_CARD } from "./card-form";
import { CHECKS, NEW_RULE, RuleForm } from "./rule-form";

export function Setup({ choices }: { choices: Choices }): ReactElement {
  const { answer, error } = useRead("GET /quality/setup", {});
  return answer ? <SetupForm saved={answer} choices={choices} /> : error ? <Wrong error={error} /> : <Spin />;
}

function SetupForm({ saved, choices }: { saved: Http.QualitySetup; choices: Choices }): ReactElement {
  const { t } = useText();
  const { message } = App.useApp();
  const form = useForm({
    name: "quality.setup",
    about: "/quality/setup",
    saved,
    save: (json, call) =>
      call("PUT /quality/setup", { json }).then(() => void message.success(t("inboxSettingsSaved"))),
  });
  const { cards, rules, samplings } = form.value;

  function changeCards(changed: Http.ScoreCard[]): void {
    // Sampling rules name their card, and follow when it is renamed.
    const gone = cards.find(({ name }) => !changed.some((card) => card.name === name));
    const renamed = changed.length === cards.length && gone && changed[cards.indexOf(gone)];
    const follow = (rule: Http.SamplingRule): Http.SamplingRule =>
      renamed && rule.card === gone.name ? { ...rule, card: renamed.name } : rule;
    form.change({ cards: changed, samplings: samplings.map(follow) });
  }
  const blank: Http.SamplingRule = { name: "", kind: "call", percent: 2, card: cards[0]?.name ?? "", reviewers: [] };
  return (
    <div className="stack inbox-settings">
      <Sheet title={t("qaCards")} data-testid="cards">
        <Hint>{t("qaCardsHint")}</Hint>
        <OrderedList
          entries={cards}
          change={changeCards}
          add={{ label: t("qaCardAdd"), blank: NEW_CARD }}
          summary={({ version }) => (version ? t("qaVersion", { version }) : "")}
          form={(card, edit) => <CardForm card={card} edit={edit} />}
        />
      </Sheet>
      <Sheet title={t("qaRules")} data-testid="rules">
        <Hint>{t("qaRulesHint")}</Hint>
        <OrderedList
          entries={rules}
          change={(rules) => form.change({ rules })}
          add={{ label: t("addRule"), blank: NEW_RULE }}
          summary={({ check, is_off }) => t(is_off ? "ruleOff" : CHECKS[check].name)}
          form={(rule, edit) => <RuleForm rule={rule} edit={edit} choices={choices} />}
        />
      </Sheet>
      <Sheet title={t("qaSamplings")} data-testid="samplings">
        <Hint>{t("qaSamplingsHint")}</Hint>
        <OrderedList
          entries={samplings}
          change={(samplings) => form.change({ samplings })}
          add={{ label: t("qaSamplingAdd"), blank }}
          summary={({ kind, percent }) => `${t(KINDS[kind])} · ${percent} %`}
          form={(rule, edit) => <SamplingForm rule={rule} edit={edit} cards={cards} choices={choices} />}
        />
      </Sheet>
      <SaveBar form={form} />
    </div>
  );
}

interface SamplingProps {
  rule: Http.SamplingRule;
  edit: (changes: Partial<Http.SamplingRule>) => void;
  cards: Http.ScoreCard[];
  choices: Choices;
}

function SamplingForm({ rule, edit, cards, choices }: SamplingProps): ReactElement {
  const { t } = useText();
  return (
    <>
      <div className="order-fields">
        <NameField label={t("qaName")} value={rule.name} change={(name) => edit({ name })} />
        <OneOf
          label={t("qaContact")}
          value={rule.kind}
          options={Object.entries(KINDS).map(([value, key]) => ({ value, label: t(key) }))}
          change={(kind) => edit({ kind: kind as Http.ContactKind })}
        />
        {rule.kind !== "order" && (
          <ManyOf
            label={t("qaOnlyQueues")}
            value={rule.queues ?? []}
            options={choices.queues}
            change={(queues) => edit({ queues })}
          />
        )}
        {rule.kind === "call" && (
          <NumberField
            label={t("qaSecondsMin")}
            min={0}
            max={3_600}
            value={rule.seconds_min ?? 0}
            change={(seconds) => edit({ seconds_min: seconds ?? 0 })}
          />
        )}
        <NumberField
          label={t("qaPercent")}
          min={1}
          max={100}
          value={rule.percent || null}
          change={(percent) => edit({ percent: percent ?? 0 })}
        />
        <NumberField
          label={t("qaWeeklyMax")}
          min={1}
          max={1_000}
          value={rule.weekly_max ?? null}
          change={(weekly_max) => edit({ weekly_max })}
        />
        <OneOf
          label={t("qaCard")}
          value={rule.card}
          options={cards.map(({ name }) => ({ value: name, label: name }))}
          change={(card) => edit({ card: card ?? "" })}
        />
        <ManyOf
          label={t("qaReviewers")}
          value={rule.reviewers}
          options={choices.reviewers}
          change={(reviewers) => edit({ reviewers })}
        />
      </div>
      <Checkbox
        checked={rule.needs_finding ?? false}
        onChange={(event) => edit({ needs_finding: event.target.checked })}
      >
        {t("qaNeedsFinding")}
      </Checkbox>
    </>
  );
}
