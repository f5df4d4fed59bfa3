// What customers said and the bot did not understand. Each sentence becomes an example of a task, or is dismissed.

import { Alert, App, Button, Dropdown, Input, Spin } from "antd";
import { type ReactElement, useState } from "react";
import type { Http } from "tandem-client";
import { useText } from "../../context";
import { Hint, Sheet, Vacant, When } from "../../parts";
import type { Read } from "../../read";
import type { Gives } from "../../routes";
import { useWrite } from "../../write";
import type { Bot } from "./bot";
import { withTask } from "./edits";
import { taskChoices } from "./model";

const PAGE = 20;

export function Misunderstood({
  bot,
  missed,
}: {
  bot: Bot;
  missed: Read<Gives<"GET /bots/misunderstood">>;
}): ReactElement {
  const { t } = useText();
  const [count, setCount] = useState(PAGE);
  const { answer, error } = missed;
  if (!answer) return error ? <Alert type="error" showIcon title={error} /> : <Spin />;
  if (answer.items.length === 0)
    return (
      <Sheet>
        <Vacant title={t("botNoMisunderstood")} hint={t("botNoMisunderstoodHint")} />
      </Sheet>
    );
  return (
    <Sheet title={t("botMisunderstood")} data-testid="misunderstood">
      <Hint>{t("botMisunderstoodHint")}</Hint>
      <ul className="bot-list">
        {answer.items.slice(0, count).map((sentence) => (
          <Sentence key={sentence.text} bot={bot} sentence={sentence} />
        ))}
      </ul>
      {count < answer.items.length && <Button onClick={() => setCount(count + PAGE)}>{t("showMore")}</Button>}
    </Sheet>
  );
}

function Sentence({
  bot: { file, change },
  sentence,
}: {
  bot: Bot;
  sentence: Http.MisunderstoodSentence;
}): ReactElement {
  const { t, language } = useText();
  const { message } = App.useApp();
  const { run } = useWrite();
  const [text, setText] = useState(sentence.text);
  const example = text.replace(/[•\s]+/g, " ").trim();

  const dismiss = () => run((call) => call("POST /bots/misunderstood/dismiss", { json: { ids: [sentence.id] } }));
  function addTo(id: string): void {
    const task = file.tasks?.[id];
    change(withTask(file, id, { ...task, examples: [...new Set([...(task?.examples ?? []), example])] }));
    void message.success({ key: "example", content: t("botInDraft") });
    void dismiss();
  }
  const items = taskChoices(language, file).map(({ value, label }) => ({
    key: value,
    label,
    onClick: () => addTo(value),
  }));
  return (
    <li className="set-rows">
      <Input.TextArea
        autoSize
        maxLength={500}
        aria-label={t("botSentence")}
        lang={sentence.language}
        value={text}
        onChange={({ target }) => setText(target.value)}
      />
      <div className="bot-line">
        <span className="soft small">
          {`${sentence.count} × · `}
          <When at={sentence.last_at} />
        </span>
        <Dropdown autoFocus trigger={["click"]} menu={{ items }} disabled={!example || items.length === 0}>
          <Button aria-haspopup="menu" aria-label={`${t("botAddExample")}: ${sentence.text}`}>
            {t("botAddExample")}
          </Button>
        </Dropdown>
        <Button type="text" aria-label={`${t("dismiss")}: ${sentence.text}`} onClick={dismiss}>
          {t("dismiss")}
        </Button>
      </div>
    </li>
  );
}
