// The report of conversations: those that began in a period, by channel, beside those of an earlier one.

import { useMemo } from "react";
import type { Http } from "tandem-client";

import { ExportButton } from "../export-button";
import { useNames } from "../names";
import { Wrong } from "../orders/parts";
import { useWords } from "../orders/words";
import { Sheet, Vacant } from "../parts";
import { useRead } from "../read";
import { Drill, type Source } from "../reports/drill";
import { earlier, type Period } from "../reports/figures";
import type { Span } from "../reports/page";
import { written } from "../reports/table";
import { workbook } from "../reports/workbook";
import type { Key } from "../text";
import { Topics } from "./topics";
import { COUNTS } from "./words";

type Count = keyof typeof COUNTS;
const COLUMNS = Object.keys(COUNTS) as Count[];
const kindOf = (count: Count) => (count === "first_answer_ms" ? "seconds" : "count");

/** Each column's formula, and the conversations behind it. */
const MEANINGS: Record<Count, [Key, Source?]> = {
  conversations: ["rbContactsHelp", ["contacts"]], by_bot: ["rbSelfServiceHelp", ["self-service"]], answered: ["rbHandledHelp", ["handled"]], open: ["rbOpenHelp", ["contacts", "open"]],
  first_answer_ms: ["rbWaitHelp", ["wait"]], received: ["rbReceivedHelp"], sent: ["rbSentHelp"], failed: ["rbFailedHelp"], unknown: ["rbUnknownHelp"],
  in_time: ["rbTargetMetHelp", ["target-met"]], late: ["rbTargetMissedHelp", ["target-missed"]], rated: ["rbRatedHelp", ["rated"]], satisfied: ["rbSatisfiedHelp", ["satisfied"]],
};

const useFigures = (of: Period | undefined) => useRead("GET /reports/conversations", of && { query: { from: of.from, to: of.to } });

/** Of several channels: the sum, or the mean over all that were answered. */
function figure(of: Http.ChannelFigures[], count: Count): number | undefined {
  const sum = (value: (one: Http.ChannelFigures) => number) => of.reduce((sum, one) => sum + value(one), 0);
  if (count !== "first_answer_ms") return sum((one) => one[count]);
  const answers = (one: Http.ChannelFigures) => one.first_answers ?? one.answered;
  const answered = sum(answers);
  return answered > 0 ? sum((one) => (one.first_answer_ms ?? 0) * answers(one)) / answered / 1_000 : undefined;
}

export function ChannelFigures({ span: { period, compare } }: { span: Span }) {
  const { t, say } = useWords();
  const nameOf = useNames();
  const { answer: now, error } = useFigures(period);
  const { answer: before, error: errorBefore } = useFigures(useMemo(() => compare && earlier(period, compare), [period, compare]));
  const rows = [
    ...(now ?? []).map((one) => ({ name: nameOf("channel", one.channel), link: `#/inbox?${new URLSearchParams({ list: one.open > 0 ? "open" : "closed", channel: one.channel })}`, now: [one], before: before?.filter(({ channel }) => channel === one.channel) })),
    { name: t("whole"), link: undefined, now: now ?? [], before },
  ];
  async function excel() {
    const columns = [{ title: t("inboxChannel"), kind: "text" as const }, ...COLUMNS.map((count) => ({ title: say(COUNTS[count]), kind: kindOf(count) }) as const)];
    return workbook([{ name: t("inboxChannels"), columns, rows: rows.map(({ name, now }) => [name, ...COLUMNS.map((count) => figure(now, count))]) }]);
  }
  const channels = (
    <Sheet data-testid="channel-figures" title={t("inboxChannels")} extra={<ExportButton name="channels" disabled={!now?.length} file={excel} />}>
      <Wrong error={error ?? (errorBefore && t("compareFailed", { error: errorBefore }))} />
      {!now?.length ? now && <Vacant title={t("inboxNone")} /> : (
        <div className="wide" tabIndex={0}>
          <table className="list">
            <thead><tr><th>{t("inboxChannel")}</th>{COLUMNS.map((count) => <th key={count} className="number" title={t(MEANINGS[count][0])}>{say(COUNTS[count])}</th>)}</tr></thead>
            <tbody>
              {rows.map(({ name, link, now, before }, place) => (
                <tr key={place}>
                  <th scope="row">{link ? <a href={link}>{name}</a> : name}</th>
                  {COLUMNS.map((count) => (
                    <td key={count} className="number">
                      <Drill
                        title={`${say(COUNTS[count])}${t("colon")}${name}`} source={MEANINGS[count][1]} period={period} text={written(figure(now, count), kindOf(count))}
                        filters={{ channel: now.map(({ channel }) => `conversation:${channel}`) }}
                      />
                      {before && before.length > 0 && <div className="soft small">{t("was", { value: written(figure(before, count), kindOf(count)) })}</div>}
                    </td>
                  ))}
                </tr>
              ))}
            </tbody>
          </table>
        </div>
      )}
      <details className="soft">
        <summary>{t("formulas")}</summary>
        <dl className="formulas">{COLUMNS.map((count) => <div key={count}><dt>{say(COUNTS[count])}</dt><dd>{t(MEANINGS[count][0])}</dd></div>)}</dl>
      </details>
    </Sheet>
  );
  return <div className="stack">{channels}<Topics period={period} /></div>;
}
