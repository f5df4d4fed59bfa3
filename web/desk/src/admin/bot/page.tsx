// The Bot page. A bot is a flow with a `bot` step, so this page and the designer edit the same draft.

import "./bot.css";

import { Alert, Button, Select, Spin } from "antd";
import { type ReactElement, useState } from "react";
import { useNavigate } from "react-router";
import { useFilters, usePathParts } from "../../address";
import { useText } from "../../context";
import { FlowActions } from "../../designer/actions";
import { useCurrentDraft, useFlows } from "../../designer/drafts";
import { UndoButtons } from "../../designer/undo";
import { Head, Mark } from "../../parts";
import { useRead } from "../../read";
import { TabBar } from "../../tab-bar";
import { TESTING, useBot } from "./bot";
import { TestChat } from "./chat";
import { Dialogues } from "./dialogues";
import { Misunderstood } from "./misunderstood";
import { botStep } from "./model";
import { botFault } from "./names";
import { type Script, scriptOf } from "./script";
import { Connections, NewBot, Settings } from "./setup";
import { Tasks } from "./tasks";

export default function BotPage(): ReactElement {
  const { t } = useText();
  const navigate = useNavigate();
  const draft = useCurrentDraft();
  const [, chosen] = usePathParts();
  const [{ view }, filter] = useFilters();
  const [restored, setRestored] = useState(0);
  if (!draft) return <Spin />;

  const bots = Object.keys(draft.flows).filter((id) => botStep(draft.steps[id] ?? {}));
  const flow = bots.find((id) => id === chosen) ?? bots.find((id) => draft.steps[id]?.tasks) ?? bots[0];
  if (!flow || view === "new")
    return (
      <>
        <Head title={t("knowBot")}>{flow && <Button onClick={() => filter({ view: "" })}>{t("cancel")}</Button>}</Head>
        <NewBot />
      </>
    );
  return (
    <>
      <div className="admin-head">
        <Head title={t("knowBot")}>
          <FlowActions flow={flow} />
        </Head>
      </div>
      <Workspace key={flow} flow={flow} version={`${draft.era} ${restored}`}>
        <div className="row">
          <Select
            className="bot-choice"
            aria-label={t("knowBot")}
            value={flow}
            options={bots.map((value) => ({ value, label: draft.steps[value]?.title || value }))}
            onChange={(id) => navigate(`/admin/bot/${encodeURIComponent(id)}`)}
          />
          <Button onClick={() => filter({ view: "new" })}>{t("botNew")}</Button>
          <UndoButtons flow={flow} onRestored={() => setRestored((times) => times + 1)} />
        </div>
      </Workspace>
    </>
  );
}

/** `version` changes when the draft is replaced, so that the forms read it again. */
function Workspace({
  flow,
  version,
  children,
}: {
  flow: string;
  version: string;
  children: ReactElement;
}): ReactElement {
  const { t, language } = useText();
  const [bot, { draft }] = [useBot(flow), useFlows()];
  const [{ view }, filter] = useFilters();
  const [script, setScript] = useState<Script>(scriptOf({ name: "" }));
  const hasTests = Boolean(bot.file.dialogues?.length) && bot.faults.length === 0;
  const tests = useRead("POST /flows/try/dialogues", hasTests ? { json: { text: bot.text } } : undefined, TESTING);
  const results = tests.answer?.items ?? [];
  const failing = results.filter(({ failure }) => failure).length;
  const missed = useRead("GET /bots/misunderstood", { query: { flow } });
  const errors = new Set([draft?.error ?? [], bot.faults.map((fault) => botFault(language, bot.file, fault))].flat());

  const tabs = [
    { value: "", label: t("botTasks"), content: <Tasks bot={bot} /> },
    {
      value: "dialogues",
      label: (
        <>
          {t("botDialogues")} {failing > 0 && <Mark tone="talks">{t("botFailing", { count: failing })}</Mark>}
        </>
      ),
      content: <Dialogues bot={bot} results={results} run={hasTests ? tests : undefined} open={setScript} />,
    },
    {
      value: "misunderstood",
      label: t("botMisunderstood") + (missed.answer?.total ? ` (${missed.answer.total})` : ""),
      content: <Misunderstood bot={bot} missed={missed} />,
    },
    { value: "settings", label: t("botSettings"), content: <Settings bot={bot} /> },
    { value: "connect", label: t("botConnect"), content: <Connections bot={bot} /> },
  ];
  const tab = tabs.find(({ value }) => value === view) ?? tabs[0];
  return (
    <div className="bot-page">
      <div className="stack">
        {children}
        <TabBar label={t("knowBot")} tabs={tabs} value={tab?.value} onChange={(to) => filter({ view: to, task: "" })} />
        <div key={version} className="stack">
          {tab?.content}
        </div>
      </div>
      <TestChat bot={bot} script={script} setScript={setScript}>
        {[...errors].map((error) => (
          <Alert key={error} type="warning" showIcon title={error} />
        ))}
      </TestChat>
    </div>
  );
}
