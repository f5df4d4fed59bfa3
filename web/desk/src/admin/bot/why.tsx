// Why the bot replied as it did in the test chat.

import type { ReactElement } from "react";
import type { Http } from "tandem-client";

import { linkTo } from "../../address";
import { useText } from "../../context";
import type { FlowFile } from "../types";
import { slotLabel, taskTitle } from "./model";

const COMMANDS: Record<string, [english: string, chinese: string]> = {
  start: ["Starts a task", "开始任务"],
  set: ["Gives a detail", "提供信息"],
  misfit: ["A detail does not fit", "信息不符合要求"],
  change: ["Corrects a detail", "更正信息"],
  skip: ["Skips a detail", "跳过一项信息"],
  answer: ["Asks what an article answers", "提问，已用文章回答"],
  suggest: ["Unclear, so the bot suggests", "意思不确定，给出建议"],
  choose: ["Chooses a suggestion", "选择一项建议"],
  yes: ["Agrees", "同意"],
  no: ["Declines", "否定"],
  repeat: ["Asks to repeat", "要求重复"],
  cancel: ["Cancels", "取消"],
  wait: ["Asks to wait", "请求稍等"],
  greeting: ["Greets", "问候"],
  thanks: ["Thanks", "致谢"],
  goodbye: ["Says goodbye", "告别"],
  restart: ["Starts over", "重新开始"],
  person: ["Asks for a person", "要求转人工"],
  emergency: ["Reports an emergency", "紧急情况"],
  danger: ["May be an emergency, so the bot asks", "可能是紧急情况，先询问"],
  silence: ["Says nothing", "没有说话"],
  nothing: ["Not understood", "未理解"],
};

export function Why({
  file,
  why,
  isOpen,
}: {
  file: FlowFile;
  why: Http.BotExplanation;
  isOpen: boolean;
}): ReactElement {
  const { t, language } = useText();
  const commands = [...new Set(why.commands)].map((one) => COMMANDS[one]?.[language === "zh" ? 1 : 0] ?? one);
  const slots = file.tasks?.[why.task ?? ""]?.slots ?? [];
  return (
    <details className="bot-note small" open={isOpen} data-testid="why">
      <summary>
        {[
          t("botWhy"),
          ...commands,
          ...(why.by_embedding ? [t("botByEmbedding")] : []),
          ...(why.by_model ? [t("botByModel")] : []),
        ].join(" · ")}
      </summary>
      {why.task && <b>{taskTitle(language, file, why.task)}</b>}
      {slots.map((slot) => (
        <div key={slot.name}>
          {slotLabel(language, slot) + t("colon")}
          {why.slots[slot.name] ?? <span className="soft">{slot.name === why.asks ? t("botAsked") : "–"}</span>}
        </div>
      ))}
      {why.tasks.length > 0 && <b>{t("botNearTasks")}</b>}
      {why.tasks.map(({ task, score, example }) => (
        <div key={task}>
          {`${Math.round(score * 100)} % ${taskTitle(language, file, task)} `}
          <span className="soft">{t("botNearExample", { example })}</span>
        </div>
      ))}
      {why.articles.length > 0 && <b>{t("botNearArticles")}</b>}
      {why.articles.map(({ article, title, is_sure }) => (
        <div key={article}>
          <a href={linkTo.article(article)} target="_blank" rel="noreferrer">
            {title}
          </a>{" "}
          <span className="soft">{t(is_sure ? "botSure" : "botUnsure")}</span>
        </div>
      ))}
    </details>
  );
}
