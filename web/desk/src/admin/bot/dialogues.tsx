// Saved dialogues: test chats that must go the same way before the bot can be saved.

import { Alert, App, Button, Checkbox, Input, Modal } from "antd";
import { type ReactElement, useState } from "react";
import type { Http } from "tandem-client";

import { useText } from "../../context";
import { useFlows } from "../../designer/drafts";
import { Hint, Mark, Sheet, Vacant } from "../../parts";
import type { Read } from "../../read";
import type { Bot } from "./bot";
import { type SavedDialogue, slotLabel, slotsOf, taskTitle } from "./model";
import { dialogueOf, type Script, scriptOf } from "./script";

/** Adds, replaces or removes the dialogue of this name. Its place in the list holds for only one edit at a time. */
function usePut({
  flow,
  file,
}: Bot): [put: (name: string, value: SavedDialogue | null) => Promise<boolean>, isBusy: boolean] {
  const { drafts } = useFlows();
  function put(name: string, value: SavedDialogue | null): Promise<boolean> {
    const entry = [...(file.dialogues ?? []), { name }].findIndex((one) => one.name === name);
    return drafts.edit([{ key: "dialogues", entry, value }], flow);
  }
  return [put, drafts.isTyped(flow)];
}

interface Props {
  bot: Bot;
  results: Http.DialogueResult[];
  /** Missing while the draft cannot be run. */
  run: Read<unknown> | undefined;
  open: (script: Script) => void;
}

export function Dialogues({ bot, results, run, open }: Props): ReactElement {
  const { t, language } = useText();
  const [put, isBusy] = usePut(bot);
  const { file } = bot;
  if (!file.dialogues?.length)
    return (
      <Sheet>
        <Vacant title={t("botNoDialogues")} hint={t("botNoDialoguesHint")} />
      </Sheet>
    );

  function explained({ turn, say, cause, slot, ...values }: NonNullable<Http.DialogueResult["failure"]>): string {
    if (cause === "ended") return t("botFailedEnd", { turn, say });
    const shown = (value: string): string => (cause === "task" ? taskTitle(language, file, value) : value) || "–";
    const detail = slotsOf(file).find(({ name }) => name === slot);
    const what = detail ? slotLabel(language, detail) : (slot ?? t(cause === "task" ? "botTask" : "botReply"));
    return t("botFailedTurn", { turn, say, what, expected: shown(values.expected), actual: shown(values.actual) });
  }
  function row(dialogue: SavedDialogue): ReactElement {
    const { name } = dialogue;
    const result = results.find((one) => one.name === name);
    return (
      <li key={name}>
        <div className="bot-line">
          <b>{name}</b>
          {result && (
            <Mark tone={result.failure ? "talks" : "free"}>{t(result.failure ? "botFailed" : "botPassed")}</Mark>
          )}
          <Button aria-label={`${t("botReplay")} ${name}`} onClick={() => open(scriptOf(dialogue))}>
            {t("botReplay")}
          </Button>
          <Button
            type="text"
            icon="✕"
            aria-label={`${t("remove")} ${name}`}
            disabled={isBusy}
            onClick={() => put(name, null)}
          />
        </div>
        {result?.failure && <div className="bot-failure">{explained(result.failure)}</div>}
      </li>
    );
  }
  const again = (
    <Button disabled={!run} loading={run?.isFetching ?? false} onClick={() => run?.again()}>
      {t("botRun")}
    </Button>
  );
  return (
    <Sheet title={t("botDialogues")} extra={again} data-testid="dialogues">
      <Hint>{t("botDialoguesHint")}</Hint>
      <ul className="bot-list">{file.dialogues.map(row)}</ul>
      {run?.error && <Alert type="error" showIcon title={run.error} />}
    </Sheet>
  );
}

export function SaveDialogue({
  bot,
  script,
  turns,
}: {
  bot: Bot;
  script: Script;
  turns: Http.TestTurn[];
}): ReactElement {
  const { t } = useText();
  const { message } = App.useApp();
  const [put, isBusy] = usePut(bot);
  const [typed, setTyped] = useState<string>();
  const [checksReplies, setChecksReplies] = useState(true);
  const name = typed?.trim() ?? "";
  const isReady = name !== "" && turns.length > 0 && !isBusy;

  async function save(): Promise<void> {
    if (!isReady || !(await put(name, dialogueOf(bot.file, { ...script, name }, turns, checksReplies)))) return;
    setTyped(undefined);
    void message.success(t("botInDraft"));
  }
  return (
    <>
      <Button
        disabled={turns.length === 0}
        onClick={() => setTyped(script.name || [...(script.lines[0] ?? "")].slice(0, 40).join(""))}
      >
        {t("botKeepChat")}
      </Button>
      <Modal
        open={typed !== undefined}
        title={t("botKeepChat")}
        okText={t(bot.file.dialogues?.some((one) => one.name === name) ? "replace" : "add")}
        okButtonProps={{ disabled: !isReady }}
        onOk={save}
        onCancel={() => setTyped(undefined)}
      >
        <div className="stack">
          <Hint>{t("botKeepHint")}</Hint>
          <Input
            aria-label={t("botDialogueName")}
            placeholder={t("botDialogueName")}
            maxLength={80}
            value={typed ?? ""}
            onChange={({ target }) => setTyped(target.value)}
            onPressEnter={save}
          />
          <Checkbox checked={checksReplies} onChange={({ target }) => setChecksReplies(target.checked)}>
            {t("botCheckReplies")}
          </Checkbox>
        </div>
      </Modal>
    </>
  );
}
