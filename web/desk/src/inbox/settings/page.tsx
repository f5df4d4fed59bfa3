// The inbox's settings, for supervisors: rules, service levels, labels, results and ratings. They are saved together.

import "../inbox.css";

import { App, Checkbox, Spin } from "antd";
import type { ReactElement } from "react";
import type { Http } from "tandem-client";

import { useText } from "../../context";
import { SaveBar, useForm } from "../../form";
import { Wrong } from "../../orders/parts";
import { Head, Hint, Sheet } from "../../parts";
import { useRead } from "../../read";
import { useInboxSetup } from "../asking";
import { choicesOf } from "./choices";
import { ManyOf } from "./fields";
import { OrderedList } from "./ordered-list";
import { NEW_RULE, RuleForm, TRIGGERS } from "./rule";
import { NEW_LEVEL, ServiceLevelForm } from "./service-level";

export default function InboxSettings(): ReactElement {
  const { t } = useText();
  const setup = useInboxSetup();
  const { answer, error } = useRead("GET /inbox/settings", {});
  return (
    <div className="stack inbox-settings">
      <Head title={t("inboxSettings")} />
      {answer && setup ? <Settings saved={answer} setup={setup} /> : error ? <Wrong error={error} /> : <Spin />}
    </div>
  );
}

function Settings({ saved, setup }: { saved: Http.InboxSettings; setup: Http.InboxSetup }): ReactElement {
  const { t } = useText();
  const { message } = App.useApp();
  const form = useForm({
    name: "inbox-settings",
    saved,
    about: "/inbox/settings",
    save: (json, call) =>
      call("PUT /inbox/settings", { json }).then(() => void message.success(t("inboxSettingsSaved"))),
  });
  const { value: settings, change: edit } = form;
  const ofRules = settings.rules.flatMap(({ labels = [] }) => labels);
  const choices = choicesOf(setup, [...new Set([...settings.labels, ...ofRules])]);

  function levelSummary({ answer_minutes, resolution_minutes }: Http.InboxServiceLevel): string {
    const answer = answer_minutes && `${t("levelAnswer")}${t("colon")}${answer_minutes}`;
    const resolution = resolution_minutes && `${t("levelResolution")}${t("colon")}${resolution_minutes}`;
    return [answer, resolution].filter(Boolean).join(" · ");
  }
  return (
    <>
      <Sheet title={t("rules")} data-testid="rules">
        <Hint>{t("rulesHint")}</Hint>
        <OrderedList
          entries={settings.rules}
          change={(rules) => edit({ rules })}
          add={{ label: t("addRule"), blank: NEW_RULE }}
          summary={({ trigger, is_off }) => t(is_off ? "ruleOff" : TRIGGERS[trigger])}
          form={(rule, editRule) => <RuleForm value={rule} edit={editRule} choices={choices} />}
        />
      </Sheet>
      <Sheet title={t("levels")} data-testid="service-levels">
        <Hint>{t("levelsHint")}</Hint>
        <OrderedList
          entries={settings.service_levels}
          change={(service_levels) => edit({ service_levels })}
          add={{ label: t("levelAdd"), blank: NEW_LEVEL }}
          summary={levelSummary}
          form={(level, editLevel) => <ServiceLevelForm level={level} edit={editLevel} choices={choices} />}
        />
      </Sheet>
      <Sheet title={t("inboxTopics")}>
        <div className="order-form">
          <ManyOf
            label={t("inboxLabels")}
            hint={t("inboxLabelsHint")}
            value={settings.labels}
            change={(labels) => edit({ labels })}
          />
          <ManyOf
            label={t("inboxResults")}
            hint={t("inboxLabelsHint")}
            value={settings.results}
            change={(results) => edit({ results })}
          />
          <Checkbox
            checked={settings.requires_result}
            onChange={(event) => edit({ requires_result: event.target.checked })}
          >
            {t("inboxRequireResult")}
          </Checkbox>
        </div>
      </Sheet>
      <Sheet title={t("inboxRatings")}>
        <ManyOf
          label={t("inboxRatedChannels")}
          value={settings.rated_channels}
          options={choices.channel}
          change={(rated_channels) => edit({ rated_channels })}
        />
      </Sheet>
      <SaveBar form={form} />
    </>
  );
}
