// Creating a bot, its settings, and where customers reach it.

import { Button, Input, Select } from "antd";
import { type FormEvent, type ReactElement, useState } from "react";

import { useNavigateIfShown } from "../../address";
import { useText } from "../../context";
import { useFlows } from "../../designer/drafts";
import { STEPS } from "../../designer/steps";
import { Hint, Sheet, Vacant } from "../../parts";
import { idFrom } from "../entries";
import { Fields, Row, type Schema } from "../field";
import { ObjectHistory } from "../object-history";
import { useCatalog } from "../objects";
import { Uses } from "../uses";
import { word } from "../words";
import type { Bot } from "./bot";
import { newBot, withStep } from "./edits";
import { botStep, LANGUAGES } from "./model";

const FLOW: Schema = { properties: { title: { type: "string" }, language: { enum: LANGUAGES, default: "en" } } };

function HandOverQueue({ value, change }: { value: string; change: (queue: string) => void }): ReactElement {
  const { t } = useText();
  const options = useCatalog().options("queue");
  return (
    <Row label={t("botQueue")} help={t("botQueueHint")}>
      <Select className="bot-wide" aria-label={t("botQueue")} value={value} options={options} onChange={change} />
    </Row>
  );
}

export function NewBot(): ReactElement {
  const { t, language } = useText();
  const [catalog, navigate, { drafts, draft }] = [useCatalog(), useNavigateIfShown(), useFlows()];
  const [name, setName] = useState("");
  const [queue = catalog.all("queue")[0]?.id, setQueue] = useState<string>();
  if (!queue)
    return (
      <Sheet>
        <Vacant title={t("botNoQueue")} hint={t("botQueueHint")}>
          <Button type="primary" href="#/admin/queue/new">
            {t("botAddQueue")}
          </Button>
        </Vacant>
      </Sheet>
    );
  const create = async (event: FormEvent): Promise<void> => {
    event.preventDefault();
    const id = idFrom(name, [...Object.keys(draft?.flows ?? {}), ...catalog.taken("flow")], "bot");
    const text = newBot(name.trim(), String(catalog.centre["language"] ?? language), queue);
    setName("");
    if (await drafts.rewrite(id, () => text)) navigate(`/admin/bot/${id}`);
  };
  return (
    <Sheet title={t("botNew")}>
      <form className="set-fields" onSubmit={create}>
        <Hint>{t("botNewHint")}</Hint>
        <Row label={t("botName")}>
          <Input
            aria-label={t("botName")}
            maxLength={80}
            value={name}
            onChange={({ target }) => setName(target.value)}
          />
        </Row>
        <HandOverQueue value={queue} change={setQueue} />
        <div>
          <Button type="primary" htmlType="submit" disabled={!name.trim()}>
            {t("botCreate")}
          </Button>
        </div>
      </form>
    </Sheet>
  );
}

export function Settings({ bot: { flow, file, change } }: { bot: Bot }): ReactElement {
  const { t } = useText();
  const catalog = useCatalog();
  const name = botStep(file) ?? "";
  const step = file.steps?.[name] ?? {};
  const failure = String(step["on_failure"]);
  const person = file.steps?.[failure];
  return (
    <>
      <Sheet title={t("botSettings")} extra={<a href={`#/admin/flow/${flow}?step=${name}`}>{t("openInDesigner")}</a>}>
        <div className="set-fields">
          <Fields of="do:bot" schema={FLOW} value={{ ...file }} change={change} />
          <Fields
            of="do:bot"
            schema={STEPS["bot"] ?? {}}
            only={["text", "sms"]}
            value={step}
            change={(to) => change(withStep(file, name, to))}
          />
          {person?.["do"] === "enqueue" && (
            <HandOverQueue
              value={String(person["queue"])}
              change={(queue) => change(withStep(file, failure, { ...person, queue }))}
            />
          )}
        </div>
      </Sheet>
      {catalog.value("flow", flow) && <ObjectHistory kind="flow" id={flow} />}
    </>
  );
}

export function Connections({ bot: { flow, file } }: { bot: Bot }): ReactElement {
  const { t, language } = useText();
  const catalog = useCatalog();
  const isSaved = catalog.value("flow", flow) !== undefined;
  const name = file.title || flow;
  return (
    <>
      <Sheet title={t("botConnectTitle")}>
        <div className="set-fields">
          {!isSaved && <Hint>{t("botSaveFirst")}</Hint>}
          <Row label={t("calls")} help={t("botConnectCalls", { name, field: word(language, "+answer") })}>
            <Button href="#/admin/number">{word(language, "section:number")}</Button>
          </Row>
          <Row label={t("botChats")} help={t("botConnectChats", { name, field: word(language, "group:greets") })}>
            <Button href="#/admin/channel">{word(language, "section:channel")}</Button>
          </Row>
        </div>
      </Sheet>
      {isSaved && <Uses kind="flow" id={flow} />}
    </>
  );
}
