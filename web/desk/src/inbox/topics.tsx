// The report of labels and results: how many conversations of a period have each.

import type { ReactElement } from "react";

import { useText } from "../context";
import { ExportButton } from "../export-button";
import { Wrong } from "../orders/parts";
import { Sheet } from "../parts";
import { useRead } from "../read";
import type { Period } from "../reports/figures";
import { workbook } from "../reports/workbook";

export function Topics({ period: { from, to } }: { period: Period }): ReactElement | null {
  const { t } = useText();
  const { answer = [], error } = useRead("GET /reports/conversation-topics", { query: { from, to } });
  if (answer.length === 0 && !error) return null;
  const columns = [
    { title: t("inboxName"), kind: "text" },
    { title: t("kind"), kind: "text" },
    { title: t("inboxTopicCount"), kind: "count" },
    { title: t("inboxTopicOpen"), kind: "count" },
  ] as const;
  const rows = answer.map(({ kind, name, conversations, open }): [string, string, number, number] => [
    name,
    t(kind === "label" ? "inboxLabel" : "inboxResult"),
    conversations,
    open,
  ]);

  async function download(): Promise<Blob> {
    return workbook([{ name: t("inboxTopics"), columns: [...columns], rows }]);
  }
  const button = <ExportButton name="labels" file={download} />;
  return (
    <Sheet data-testid="topics" title={t("inboxTopics")} extra={button}>
      <Wrong error={error} />
      <table className="list">
        <thead>
          <tr>
            {columns.map(({ title, kind }) => (
              <th key={title} className={kind === "count" ? "number" : undefined}>
                {title}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.map(([name, kind, conversations, open]) => (
            <tr key={`${kind} ${name}`}>
              <th scope="row">{name}</th>
              <td>{kind}</td>
              <td className="number">{conversations}</td>
              <td className="number">{open}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </Sheet>
  );
}
