// Orders in files: one's own lists, and what goes to and comes from an organisation that has no webhook.

import { Checkbox, Select } from "antd";
import { useState } from "react";
import type { Http } from "tandem-client";

import { useDesk } from "../context";
import { ExportButton } from "../export-button";
import { ImportButton } from "../imports/button";
import { useJob } from "../jobs/follow";
import { Sheet } from "../parts";
import { ORDERS } from "./asking";
import { UPLOAD_WITHIN_MS } from "./parts";
import { useWords } from "./words";

export function Exchange({ setup, query }: { setup: Http.OrderSetup; query: URLSearchParams }) {
  const { api } = useDesk();
  const { t, name } = useWords();
  const { job, run } = useJob();
  const [partner, setPartner] = useState<string>();
  const [type, setType] = useState<string>();
  const [feedback, setFeedback] = useState(false);
  const [count, setCount] = useState<number>();
  const how = new URLSearchParams({ ...(partner ? { partner, feedback: String(feedback) } : {}), ...(type ? { type } : {}) });
  const take = async (path: string, file: File) => {
    setCount(undefined);
    setCount((await run<Http.OrderResult>(path, file, UPLOAD_WITHIN_MS)).taken);
  };
  const zone = encodeURIComponent(Intl.DateTimeFormat().resolvedOptions().timeZone);
  const lists = partner
    ? [...setup.units.filter((unit) => unit.partner === partner).map(({ id }) => [t("orderExportOut"), `tray=open&unit=${id}`]), [t("orderExportIn"), `source=partner:${partner}`]]
    : [[t("orderExportList"), String(query)]];
  return (
    <Sheet title={t("orderFiles")}>
      <div className="stack">
        {setup.partners.length > 0 && <Select allowClear aria-label={t("orderPartner")} placeholder={t("orderPartner")} onChange={setPartner} options={setup.partners.map((value) => ({ value }))} />}
        {lists.map(([label, which]) => (
          <div key={which} className="row">
            {label}
            <ExportButton name="orders" formats={["xlsx", "csv", "json"]} file={(format) => api.file(`${ORDERS}/export.${format}?${which}&zone=${zone}`)} />
          </div>
        ))}
        <div className="row">
          {partner
            ? <Checkbox checked={feedback} onChange={(event) => setFeedback(event.target.checked)}>{t("orderFeedback")}</Checkbox>
            : <Select allowClear aria-label={t("orderType")} placeholder={t("orderType")} style={{ width: 200 }} onChange={setType} options={setup.types.map((type) => ({ value: type.id, label: name(type) }))} />}
          <ImportButton label={t("orderImport")} route={`${ORDERS}/import?${how}&zone=${zone}`} limitMib={16} run={take} job={job} />
        </div>
        <div className="soft small">{t("orderImportHint")}</div>
        {count !== undefined && <div role="status">{t("orderImported", { count })}</div>}
      </div>
    </Sheet>
  );
}
