// The segments of customers: their shares in a chart, their sizes, and their members.

import { Button, Drawer, Spin } from "antd";
import { type ReactElement, useState } from "react";
import type { Http } from "tandem-client";

import { linkTo, useFilters } from "../address";
import { useText } from "../context";
import { More } from "../customers/more";
import { Wrong } from "../orders/parts";
import { Hint, Sheet } from "../parts";
import { usePagedRead, useRead } from "../read";
import { Chart, type Series } from "../reports/chart";
import { money } from "./money";
import { day, EditCell, Headings, segmentName } from "./parts";
import { SegmentForm, ThresholdsForm } from "./segment-forms";

const percent = (value: number): string => `${Math.round(value)}%`;

export function Segments(): ReactElement {
  const { t } = useText();
  const [{ segment: shownId, dialog }, setFilters] = useFilters();
  const [editing, setEditing] = useState<{ id?: string }>();
  const { answer, error } = useRead("GET /sales/segments", {});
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
        {custom.length > 0 ? (
          <Sizes segments={custom} edit={(id) => setEditing({ id })} />
        ) : (
          <Hint>{t("salesCustomHint")}</Hint>
        )}
      </Sheet>
      {shown && <Members key={shown.id} segment={shown} close={() => setFilters({ segment: undefined })} />}
      {editing && (
        <SegmentForm
          segment={segments.find(({ id }) => id === editing.id)}
          all={segments}
          close={() => setEditing(undefined)}
        />
      )}
      {dialog === "thresholds" && (
        <ThresholdsForm of={thresholds} close={() => setFilters({ dialog: undefined }, { replace: true })} />
      )}
    </div>
  );
}

/** With `edit`, each row has a button for it. */
function Sizes({ segments, edit }: { segments: Http.SegmentSize[]; edit?: (id: string) => void }): ReactElement {
  const { t } = useText();
  return (
    <div className="wide">
      <table className="list sales-table">
        <Headings texts={["salesSegment"]} figures={["salesCustomers", "salesRevenue"]}>
          {edit && <td />}
        </Headings>
        <tbody>
          {segments.map((segment) => (
            <tr key={segment.id}>
              <th scope="row">
                <a href={`#/sales/segments?segment=${segment.id}`}>{segmentName(t, segment)}</a>
              </th>
              <td className="number">{segment.customers.toLocaleString("en-GB")}</td>
              <td className="number">{money(segment.money)}</td>
              {edit && <EditCell name={segmentName(t, segment)} edit={() => edit(segment.id)} />}
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}

function Members({ segment, close }: { segment: Http.SegmentSize; close: () => void }): ReactElement {
  const { t, language } = useText();
  const members = usePagedRead("GET /sales/segments/{id}/members", { path: { id: segment.id }, query: { limit: 50 } });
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
