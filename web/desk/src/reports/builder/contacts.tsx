// The calls, conversations and orders behind one figure of a report.

import { useInfiniteQuery } from "@tanstack/react-query";
import { Button, Drawer, Spin } from "antd";
import type { ReactElement } from "react";
import type { Http } from "tandem-client";

import { linkTo } from "../../address";
import { useDesk, useText } from "../../context";
import { Wrong } from "../../orders/parts";
import { When } from "../../parts";
import type { Page } from "../../records";
import { Headings } from "../../sales/parts";
import { written } from "../table";
import { MEASURES, type Names, REPORT_WITHIN_MS, REPORTS } from "./api";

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

export function Contacts({
  drilled,
  names,
  close,
}: {
  drilled: Drilled;
  names: Names;
  close: () => void;
}): ReactElement {
  const { t } = useText();
  const { api } = useDesk();
  const { title, measure, filters, from, to } = drilled;
  const json = { report: { measures: [measure], filters }, from, to };
  const { data, error, hasNextPage, fetchNextPage } = useInfiniteQuery({
    queryKey: [`${REPORTS}/contacts`, json],
    queryFn: ({ pageParam }) =>
      api.ask<Page<Http.ReportContact>>(
        `${REPORTS}/contacts${pageParam && `?after=${encodeURIComponent(pageParam)}`}`,
        { method: "POST", json, within: REPORT_WITHIN_MS },
      ),
    initialPageParam: "",
    getNextPageParam: (page) => page.next,
  });
  const { kind, title: figure } = MEASURES[measure];
  const hasValue = kind !== "count";
  // Somebody else may have answered such a call before or afterwards.
  const ownEnd = ["abandoned", "overflowed", "rejected", "missed-offers"].includes(measure) ? t(figure) : undefined;
  const link = ["reviewed", "quality", "flagged"].includes(measure) ? linkTo.inspected : linkToContact;
  return (
    <Drawer open size={760} title={title} onClose={close}>
      <Wrong error={error} />
      {!data && !error && <Spin />}
      <div className="wide staff-page" data-testid="report-contacts">
        <table className="list">
          <Headings texts={["time", "rbChannel", "queue", "agent", "outcome"]} figures={hasValue ? [figure] : []} />
          <tbody>
            {data?.pages
              .flatMap(({ items }) => items)
              .map(({ at, source, id, channel, queue, agent, outcome, result, value }) => (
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
      {hasNextPage && <Button onClick={() => void fetchNextPage()}>{t("next")}</Button>}
    </Drawer>
  );
}
