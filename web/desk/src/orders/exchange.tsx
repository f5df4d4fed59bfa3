// Orders in files: one's own lists, and what goes to and comes from an organisation that has no webhook.

import { Checkbox, Select } from "antd";
import { useState } from "react";
import type { Http } from "tandem-client";

import { useDesk, useText } from "../context";
import { ExportButton } from "../export-button";
import { ImportButton } from "../imports/button";
import { useJob } from "../jobs/follow";
import { useNames } from "../names";
import { Sheet } from "../parts";
import type { Takes } from "../routes";
import { UPLOAD_WITHIN_MS } from "./parts";
import type { Query } from "./view";

export function Exchange({ setup, query }: { setup: Http.OrderSetup; query: Query }) {
  const { api, person } = useDesk();
  const { t, language } = useText();
  const name = useNames();
  const { job, run } = useJob();
  const [partner, setPartner] = useState<string>();
  const [type, setType] = useState<string>();
  const [feedback, setFeedback] = useState(false);
  const [count, setCount] = useState<number>();
  const zone = Intl.DateTimeFormat().resolvedOptions().timeZone;
  const how = { zone, ...(partner ? { partner, feedback } : {}), ...(type ? { type } : {}) };
  const take = async (input: Takes<"POST /orders/import">) => {
    setCount(undefined);
    setCount((await run("POST /orders/import", input, UPLOAD_WITHIN_MS)).taken);
  };
  // A partner's files are read by their program, so they keep the ids.
  const lists: [string, Query][] = partner
    ? [...setup.units.filter((unit) => unit.partner === partner).map(({ id }): [string, Query] => [t("orderExportOut"), { tray: "open", unit: id }]), [t("orderExportIn"), { source: `partner:${partner}` }]]
    : [[t("orderExportList"), { ...query, language }]];
  return (
    <Sheet title={t("orderFiles")}>
      <div className="stack">
        {setup.partners.length > 0 && <Select allowClear aria-label={t("orderPartner")} placeholder={t("orderPartner")} onChange={setPartner} options={setup.partners.map((value) => ({ value }))} />}
        {lists.map(([label, which]) => (
          <div key={JSON.stringify(which)} className="row">
            {label}
            <ExportButton name="orders" formats={["xlsx", "csv", "json"]} file={(format) => api.download("GET /orders/export.{format}", { path: { format }, query: { ...which, zone } })} />
          </div>
        ))}
        {person.role !== "administrator" && <div className="soft small">{t("orderExportScope")}</div>}
        <div className="row">
          {partner
            ? <Checkbox checked={feedback} onChange={(event) => setFeedback(event.target.checked)}>{t("orderFeedback")}</Checkbox>
            : <Select allowClear aria-label={t("orderType")} placeholder={t("orderType")} style={{ width: 200 }} onChange={setType} options={setup.types.map((type) => ({ value: type.id, label: name.of(type) }))} />}
          <ImportButton label={t("orderImport")} route="POST /orders/import" input={{ query: how }} limitMib={16} run={take} job={job} />
        </div>
        <div className="soft small">{t("orderImportHint")}</div>
        {count !== undefined && <div role="status">{t("orderImported", { count })}</div>}
      </div>
    </Sheet>
  );
}
