// How often each of the bot's tasks was completed, handed over and given up.

import { Alert, Segmented, Spin } from "antd";
import type { ReactElement } from "react";
import type { Http } from "tandem-client";

import { useFilters } from "../address";
import { useText } from "../context";
import { ExportButton } from "../export-button";
import { useNames } from "../names";
import { useWords } from "../orders/words";
import { Sheet, Vacant } from "../parts";
import { useRead } from "../read";
import { REPORT_READ } from "../reports/builder/api";
import type { Span } from "../reports/page";
import { written } from "../reports/table";
import { type Table, workbook } from "../reports/workbook";
import { zone } from "../workforce/week";
import { BOT_TASK, statusWords, type Words } from "./words";

const WORDS = {
  title: ["Bot tasks", "机器人任务"],
  task: ["By task", "按任务"],
  channel: ["By channel", "按渠道"],
  day: ["By day", "按日"],
  started: ["Started", "已开始"],
  rate: ["Completion rate", "完成率"],
  none: ["No task was started in this period", "此期间没有机器人任务"],
  noneHint: ["Administrators add tasks on the Bot page.", "管理员可在“机器人”页面添加任务。"],
  hint: [
    "Given up: the customer cancelled or left, or the task failed. The rate is the share of all started tasks.",
    "已放弃：客户取消、离开，或办理失败。完成率按全部已开始的任务计算。",
  ],
} satisfies Record<string, Words>;

const GROUPINGS = ["task", "channel", "day"] as const;
const STATUSES = ["completed", "handed_over", "given_up", "open"] as const;
const COUNTS = ["started", ...STATUSES] as const;

function figures(counts: Http.BotTaskReport["total"]): ReactElement {
  return (
    <>
      {COUNTS.map((key) => (
        <td key={key} className="number">
          {written(counts[key], "count")}
        </td>
      ))}
      <td className="number">{written(counts.completed / counts.started, "percent")}</td>
    </>
  );
}

export function BotReport({ span }: { span: Span }): ReactElement {
  const { t, language } = useText();
  const [{ say }, name] = [useWords(), useNames()];
  const [filters, setFilters] = useFilters();
  const by = GROUPINGS.find((one) => one === filters["by"]) ?? "task";
  const query = { ...span.period, by, zone: zone() };
  const { answer, error } = useRead("GET /reports/bot-tasks", { query }, REPORT_READ);
  const hasSeveralBots = new Set(answer?.items.map(({ flow }) => flow)).size > 1;
  const headings = [WORDS.started, ...STATUSES.map(statusWords), WORDS.rate].map(say);

  // The report has no title of a flow that was removed.
  const botOf = ({ flow, flow_title }: Http.BotTaskRow) => (flow_title === flow ? name("flow", flow) : flow_title);

  function detailOf(item: Http.BotTaskRow): string {
    const { channel, day } = item;
    const where = channel === "call" ? t("calls") : name("channel", channel);
    return [hasSeveralBots && botOf(item), where, day].filter(Boolean).join(" · ");
  }
  function row(item: Http.BotTaskRow): ReactElement {
    const { flow, task, title, channel, day } = item;
    return (
      <tr key={[flow, task, channel, day].join()}>
        <th scope="row">
          {title[language] || task} <span className="soft">{detailOf(item)}</span>
        </th>
        {figures(item)}
      </tr>
    );
  }
  async function file(): Promise<Blob> {
    await name.load(answer?.items.map(({ flow }) => flow) ?? []);
    const titles = [say(BOT_TASK), by === "task" ? t("knowBot") : say(WORDS[by]), ...headings];
    const columns: Table["columns"] = titles.map((title, at) => ({
      title,
      kind: at < 2 ? "text" : title === headings.at(-1) ? "percent" : "count",
    }));
    const rows = (answer?.items ?? []).map((item) => [
      item.title[language],
      detailOf(item) || botOf(item),
      ...COUNTS.map((key) => item[key]),
      item.completed / item.started,
    ]);
    return workbook([{ name: say(WORDS.title), columns, rows }]);
  }
  const controls = (
    <>
      <Segmented
        aria-label={say(WORDS.title)}
        value={by}
        options={GROUPINGS.map((value) => ({ value, label: say(WORDS[value]) }))}
        onChange={(to) => setFilters({ by: to })}
      />
      <ExportButton name="bot-tasks" disabled={!answer?.items.length} file={file} />
    </>
  );
  return (
    <Sheet title={say(WORDS.title)} extra={controls} data-testid="bot-report">
      {error && <Alert type="error" showIcon title={error} />}
      {!answer && !error && <Spin />}
      {answer?.items.length === 0 && <Vacant title={say(WORDS.none)} hint={say(WORDS.noneHint)} />}
      {answer && answer.items.length > 0 && (
        // biome-ignore lint/a11y/noNoninteractiveTabindex: it scrolls, also by keyboard.
        <section className="wide" tabIndex={0} aria-label={say(WORDS.title)}>
          <table className="list">
            <thead>
              <tr>
                <th>{say(BOT_TASK)}</th>
                {headings.map((heading) => (
                  <th key={heading} className="number">
                    {heading}
                  </th>
                ))}
              </tr>
            </thead>
            <tbody>{answer.items.map(row)}</tbody>
            <tfoot>
              <tr>
                <th scope="row">{t("whole")}</th>
                {figures(answer.total)}
              </tr>
            </tfoot>
          </table>
          <p className="soft small">{say(WORDS.hint)}</p>
        </section>
      )}
    </Sheet>
  );
}
