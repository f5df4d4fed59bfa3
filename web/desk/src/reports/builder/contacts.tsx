// The calls, conversations and orders behind one figure of a report.

import { Button, Drawer, Spin } from "antd";
import type { ReactElement } from "react";
import type { Http } from "tandem-client";

import { linkTo } from "../../address";
import { useText } from "../../context";
import { Wrong } from "../../orders/parts";
import { When } from "../../parts";
import { usePagedRead } from "../../read";
import { Headings } from "../../sales/parts";
import { written } from "../table";
import { MEASURES, REPORT_READ, useReportNames } from "./api";

export interface Drilled {
  title: string;
  measure: Http.ReportMeasure;
  filters: Record<string, string[]>;
  from: number;
  to: number;
}

export function linkToContact(source: string, id: string): string {
  return source === "order" ? linkTo.order(id) : source === "conversation" ? linkTo.conversation(id) : linkTo.call(id);
}

export function Contacts({ drilled, close }: { drilled: Drilled; close: () => void }): ReactElement {
  const { t } = useText();
  const names = useReportNames();
  const { title, measure, filters, from, to } = drilled;
  const json = { report: { measures: [measure], filters }, from, to };
  const { items, error, more } = usePagedRead("POST /reports/contacts", { json }, REPORT_READ);
  const { kind, title: figure } = MEASURES[measure];
  const hasValue = kind !== "count";
  // Somebody else may have answered such a call before or afterwards.
  const ownEnd = ["abandoned", "overflowed", "rejected", "missed-offers"].includes(measure) ? t(figure) : undefined;
  const link = ["reviewed", "quality", "flagged"].includes(measure) ? linkTo.inspected : linkToContact;
  return (
    <Drawer open size={760} title={title} onClose={close}>
      <Wrong error={error} />
      {!items && !error && <Spin />}
      <div className="wide staff-page" data-testid="report-contacts">
        <table className="list">
          <Headings texts={["time", "channel", "queue", "agent", "outcome"]} figures={hasValue ? [figure] : []} />
          <tbody>
            {items?.map(({ at, source, id, channel, queue, agent, outcome, result, value }) => (
              <tr key={`${at} ${source} ${id}`}>
                <th scope="row">
                  <a href={link(source, id)}>
                    <When at={at} />
                  </a>
                </th>
                <td>{names.value("channel", channel)}</td>
                <td>{queue && names.value("queue", queue)}</td>
                <td>{agent && names.value("agent", agent)}</td>
                <td>{ownEnd ?? (result ? names.value("result", result) : names.value("outcome", outcome))}</td>
                {hasValue && <td className="number">{written(value ?? undefined, kind)}</td>}
              </tr>
            ))}
          </tbody>
        </table>
      </div>
      <p className="soft small">{t("rbContactsInScope")}</p>
      {more && <Button onClick={more}>{t("next")}</Button>}
    </Drawer>
  );
}
