// The reports over all channels that need no building: the overview, and those below the agents' and the orders' tables.

import { Button } from "antd";
import type { ReactElement } from "react";

import { useFilters } from "../../address";
import { useModule } from "../../branding";
import { useText } from "../../context";
import type { Key } from "../../text";
import type { Span } from "../page";
import { type Definition, linkToBuilder } from "./api";
import { Formulas, ReportView } from "./view";

type Standard = [title: Key, report: Definition, shows?: "chart" | "table"];

function Standards({ span: { period, compare }, reports }: { span: Span; reports: Standard[] }): ReactElement {
  const { t } = useText();
  const [{ period: named, from, to }] = useFilters();
  return (
    <div className="stack">
      {reports.map(([title, report, shows]) => {
        const compared = { ...report, compare: compare ?? null };
        const edit = <Button href={linkToBuilder(compared, { period: named, from, to })}>{t("rbCustomize")}</Button>;
        return (
          <ReportView
            key={title}
            title={t(title)}
            report={compared}
            period={period}
            actions={edit}
            {...(shows && { shows })}
          />
        );
      })}
      <Formulas />
    </div>
  );
}

export function Overview({ span }: { span: Span }): ReactElement {
  const quality = useModule("quality") ? ["quality" as const] : [];
  const measures: Definition["measures"] = ["contacts", "handled", "lost-share", "in-time", "satisfaction", ...quality];
  const reports: Standard[] = [
    ["rbAllChannels", { measures, dimensions: ["kind"] }, "table"],
    ["course", { measures: ["contacts"], dimensions: ["kind"], grain: span.grain }, "chart"],
    ["rbByChannel", { measures: [...measures, "wait"], dimensions: ["channel"] }, "table"],
  ];
  return <Standards span={span} reports={reports} />;
}

export function AgentsOverAllChannels({ span }: { span: Span }): ReactElement {
  const quality = useModule("quality") ? ["quality" as const] : [];
  const report: Definition = {
    measures: ["handled", "wait", "satisfaction", ...quality],
    dimensions: ["agent", "kind"],
  };
  return <Standards span={span} reports={[["rbAgentsAllChannels", report, "table"]]} />;
}

export function OrderRates({ span }: { span: Span }): ReactElement {
  const filters = { kind: ["order"] };
  const reports: Standard[] = [
    [
      "rbOrderRates",
      { measures: ["in-time", "handled-share", "wait", "satisfaction", "contacts"], dimensions: ["unit"], filters },
    ],
    ["course", { measures: ["contacts"], dimensions: ["channel"], filters, grain: span.grain }, "chart"],
  ];
  return <Standards span={span} reports={reports} />;
}
