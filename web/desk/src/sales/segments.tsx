// The segments of customers: their shares in a chart, their sizes, and their members.

import { Button, Drawer, Spin } from "antd";
import { type ReactElement, type ReactNode, useState } from "react";
import type { Http } from "tandem-client";

import { linkTo, useFilters } from "../address";
import { useText } from "../context";
import { More } from "../customers/more";
import { Wrong } from "../orders/parts";
import { usePages } from "../paging";
import { Hint, Sheet } from "../parts";
import { useGet } from "../query";
import { Chart, type Series } from "../reports/chart";
import { SALES } from "./api";
import { money } from "./money";
import { day, Headings, segmentName } from "./parts";
import { SegmentForm, ThresholdsForm } from "./segment-forms";

const percent = (value: number): string => `${Math.round(value)}%`;

export function Segments(): ReactElement {
  const { t } = useText();
  const [{ segment: shownId, dialog }, setFilters] = useFilters();
  const [editing, setEditing] = useState<{ segment?: Http.SegmentSize }>();
  const { answer, error } = useGet<Http.SegmentOverview>(`${SALES}/segments`, { everyMs: 60_000 });
  if (!answer) return error ? <Wrong error={error} /> : <Spin />;
  const { segments, thresholds } = answer;
  const [standard, custom] = [segments.filter(({ rule }) => !rule), segments.filter(({ rule }) => rule)];
  const shown = segments.find(({ id }) => id === shownId);
  const shares = (figure: "customers" | "money"): number[] => {
    const sum = standard.reduce((sum, segment) => sum + segment[figure], 0);
    return standard.map((segment) => (100 * segment[figure]) / (sum || 1));
  };
  const series: Series[] = [
    { name: t("salesCustomers"), tone: "rings", values: shares("customers") },
    { name: t("salesRevenue"), tone: "free", values: shares("money") },
  ];
  const editButton = (segment: Http.SegmentSize): ReactElement => (
    <Button
      size="small"
      aria-label={`${t("salesEdit")} ${segmentName(t, segment)}`}
      onClick={() => setEditing({ segment })}
    >
      {t("salesEdit")}
    </Button>
  );
  return (
    <div className="stack">
      <Wrong error={error} />
      <div className="columns">
        <Sheet
          title={t("salesStandard")}
          extra={<Button onClick={() => setFilters({ dialog: "thresholds" })}>{t("salesThresholds")}</Button>}
          data-testid="standard-segments"
        >
          <Sizes segments={standard} />
        </Sheet>
        <Sheet title={t("salesShares")}>
          <Chart
            label={t("salesShares")}
            lies
            height={370}
            places={standard.map((segment) => segmentName(t, segment))}
            series={series}
            written={percent}
            counts
          />
        </Sheet>
      </div>
      <Sheet
        title={t("salesCustom")}
        extra={
          <Button type="primary" onClick={() => setEditing({})}>
            {t("salesAddSegment")}
          </Button>
        }
        data-testid="custom-segments"
      >
        {custom.length > 0 ? <Sizes segments={custom} action={editButton} /> : <Hint>{t("salesCustomHint")}</Hint>}
      </Sheet>
      {shown && <Members key={shown.id} segment={shown} close={() => setFilters({ segment: undefined })} />}
      {editing && <SegmentForm segment={editing.segment} all={segments} close={() => setEditing(undefined)} />}
      {dialog === "thresholds" && (
        <ThresholdsForm thresholds={thresholds} close={() => setFilters({ dialog: undefined }, { replace: true })} />
      )}
    </div>
  );
}

function Sizes({
  segments,
  action,
}: {
  segments: Http.SegmentSize[];
  action?: (segment: Http.SegmentSize) => ReactNode;
}): ReactElement {
  const { t } = useText();
  return (
    <div className="wide">
      <table className="list sales-table">
        <Headings texts={["salesSegment", "salesId"]} figures={["salesCustomers", "salesRevenue"]}>
          {action && <td />}
        </Headings>
        <tbody>
          {segments.map((segment) => (
            <tr key={segment.id}>
              <th scope="row">
                <a href={`#/sales/segments?segment=${segment.id}`}>{segmentName(t, segment)}</a>
              </th>
              <td className="soft">
                <code>{segment.id}</code>
              </td>
              <td className="number">{segment.customers.toLocaleString("en-GB")}</td>
              <td className="number">{money(segment.money)}</td>
              {action && <td className="number">{action(segment)}</td>}
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}

function Members({ segment, close }: { segment: Http.SegmentSize; close: () => void }): ReactElement {
  const { t, language } = useText();
  const members = usePages<Http.SegmentMember>(`${SALES}/segments/${segment.id}/members?limit=50`);
  return (
    <Drawer open title={segmentName(t, segment)} size={720} onClose={close}>
      {members.items?.length === 0 && <Hint>{t("salesNoMembers")}</Hint>}
      {members.items?.length ? (
        <div className="wide">
          <table className="list sales-table" data-testid="members">
            <Headings texts={["name", "salesPhone", "salesLastOrder"]} figures={["salesOrderCount", "salesSpent"]} />
            <tbody>
              {members.items.map(({ customer, name, phone, value }) => (
                <tr key={customer}>
                  <th scope="row">
                    <a href={linkTo.customer(customer)}>{name}</a>
                  </th>
                  <td>{phone}</td>
                  <td>{day(value.last_order, language)}</td>
                  <td className="number">{value.orders}</td>
                  <td className="number">{money(value.money)}</td>
                </tr>
              ))}
            </tbody>
          </table>
        </div>
      ) : null}
      <More of={members} />
    </Drawer>
  );
}
