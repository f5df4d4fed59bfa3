// The test chat. The node plays all its lines through the draft again after each change of either.

import { Button, Checkbox, Input, Segmented } from "antd";
import { type FormEvent, Fragment, type ReactElement, type ReactNode, useEffect, useRef, useState } from "react";
import type { Http } from "tandem-client";

import { HandOver } from "../../bot/hand-over";
import { useText } from "../../context";
import { saved } from "../../designer/steps";
import { Wrong } from "../../orders/parts";
import { Hint, Sheet } from "../../parts";
import { useRead } from "../../read";
import { destinationName } from "../destinations";
import { useCatalog } from "../objects";
import { patched } from "../values";
import { word } from "../words";
import { type Bot, TESTING } from "./bot";
import { SaveDialogue } from "./dialogues";
import { FAILING_STEPS, failingSteps } from "./model";
import type { Script } from "./script";
import { Why } from "./why";

/** The limits of a saved dialogue. */
const [LINES_MAX, LINE_CHARACTERS_MAX] = [40, 500];

interface Props {
  bot: Bot;
  script: Script;
  setScript: (script: Script) => void;
}

/** Its children say what is wrong with the draft. */
export function TestChat({ children, ...props }: Props & { children: ReactNode }): ReactElement {
  const { t, language } = useText();
  const { bot, script, setScript } = props;
  const { voice, variables, lines } = script;
  const isValid = bot.faults.length === 0;
  const [model, setModel] = useState(false);
  const greeting = !voice && lines.length === 0 && { language };
  const json = { text: bot.text, voice, variables, lines, model, ...greeting };
  const test = useRead("POST /flows/try/chat", isValid ? { json } : undefined, TESTING);
  const { turns = [], end } = test.answer ?? {};
  const [typed, setTyped] = useState("");
  const log = useRef<HTMLDivElement>(null);
  // biome-ignore lint/correctness/useExhaustiveDependencies: a new turn or fault is scrolled into view.
  useEffect(() => void log.current?.scrollTo(0, log.current.scrollHeight), [turns.length, turns.at(-1)?.say, isValid]);

  const isOpen = isValid && (!end || test.isFetching) && lines.length < LINES_MAX;
  const say = (line: string): void => setScript({ ...script, lines: [...lines, line] });
  const restart = (asCall: boolean): void => setScript({ name: "", voice: asCall, variables: {}, lines: [] });
  function send(event: FormEvent): void {
    event.preventDefault();
    say(typed.trim());
    setTyped("");
  }
  const modes = [
    { value: false, label: t("botAsChat") },
    { value: true, label: t("botAsCall") },
  ];
  return (
    <Sheet
      title={t("botTest")}
      extra={<Segmented aria-label={t("botTest")} size="small" value={voice} options={modes} onChange={restart} />}
      data-testid="test-chat"
    >
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: it scrolls, also by keyboard. */}
      <div className="bot-log" role="log" tabIndex={0} aria-label={t("botTest")} aria-busy={test.isFetching} ref={log}>
        <Hint>{t("botTestHint")}</Hint>
        <Checkbox checked={model} onChange={({ target }) => setModel(target.checked)}>
          {t("botWithModel")}
        </Checkbox>
        {[...turns.entries()].map(([place, turn]) => (
          <Fragment key={place}>
            {typeof turn.say === "string" && <p className="bot-said">{turn.say || t("pressesNothing")}</p>}
            {turn.why && typeof turn.say === "string" && (
              <Why file={bot.file} why={turn.why} isOpen={turn === turns.at(-1)} />
            )}
            {[...turn.skipped.entries()].map(([at, step]) => (
              <Skipped key={at} {...props} skipped={step} />
            ))}
            {turn.replies.length > 0 && <p className="bot-reply">{turn.replies.join("\n")}</p>}
          </Fragment>
        ))}
        {isOpen && (
          <div className="row">
            {turns.at(-1)?.buttons.map(({ key, label }) => (
              <Button key={key} size="small" disabled={test.isFetching} onClick={() => say(label || key)}>
                {label || key}
              </Button>
            ))}
            {voice && (
              <Button size="small" onClick={() => say("")}>
                {t("pressesNothing")}
              </Button>
            )}
          </div>
        )}
        {end && <End end={end} />}
        {lines.length >= LINES_MAX && <Hint>{t("botTestFull", { count: LINES_MAX })}</Hint>}
        <Wrong error={test.error} />
        {children}
      </div>
      <form className="bot-line" onSubmit={send}>
        <Input
          aria-label={t("botSay")}
          placeholder={t(turns.at(-1)?.is_secret ? "botSaySecret" : "botSay")}
          autoComplete="off"
          maxLength={LINE_CHARACTERS_MAX}
          value={typed}
          onChange={({ target }) => setTyped(target.value)}
        />
        <Button htmlType="submit" disabled={!isOpen || !typed.trim()}>
          {t("botSend")}
        </Button>
      </form>
      <div className="row">
        <Button disabled={lines.length === 0} onClick={() => restart(voice)}>
          {t("startOver")}
        </Button>
        {/* Saved dialogues run without a language model. */}
        <SaveDialogue
          bot={bot}
          script={script}
          turns={test.isFetching || lines.length === 0 || turns.some(({ why }) => why?.by_model) ? [] : turns}
        />
      </div>
    </Sheet>
  );
}

/** A step that a test does not carry out. The administrator says how it ends. */
function Skipped({ bot, script, setScript, skipped }: Props & { skipped: Http.SkippedStep }): ReactElement {
  const { t, language } = useText();
  const { variables } = script;
  const step = bot.file.steps?.[skipped.step] ?? {};
  const names = new Set([...saved(step).filter((name) => name in variables), ...skipped.missing]);
  // Results that no text or condition uses would only be in the way.
  const used = [...names].filter((name) => bot.text.includes(name)).sort();
  const failing = failingSteps(variables);
  const set = (name: string, value: string | null): void =>
    setScript({ ...script, variables: patched(variables, { [name]: value }) as Script["variables"] });
  const fail = (fails: boolean): void =>
    set(
      FAILING_STEPS,
      (fails ? [...failing, skipped.step] : failing.filter((name) => name !== skipped.step)).join(", ") || null,
    );
  return (
    <div className="bot-note small">
      <details>
        <summary>
          {t("botSkipped", { what: word(language, skipped.action === "sms" ? "do:notify" : `do:${step["do"]}`) })}
        </summary>
        <code>{skipped.detail}</code>
      </details>
      {used.map((name) => (
        <Input
          key={name}
          size="small"
          aria-label={name}
          prefix={`${name} =`}
          placeholder={t("botResult")}
          value={variables[name] ?? ""}
          onChange={({ target }) => set(name, target.value)}
        />
      ))}
      <Checkbox checked={failing.includes(skipped.step)} onChange={({ target }) => fail(target.checked)}>
        {t("fails")}
      </Checkbox>
    </div>
  );
}

function End({ end }: { end: Http.TrialEnd }): ReactElement {
  const { t, language } = useText();
  const catalog = useCatalog();
  if (end.end === "number") return <b>{t("botHandedTo", { name: destinationName(language, catalog, end.number) })}</b>;
  if (end.end !== "queue") return <b>{t("botEnded")}</b>;
  return (
    <div>
      <b>{t("botHandedTo", { name: catalog.title("queue", end.queue) || t("queue") })}</b>
      <HandOver data={end.data} />
    </div>
  );
}
