// Downloads a table that the server makes. It notes exports with personal data in the access log.

import type { ReactNode } from "react";
import type { Http } from "tandem-client";

import { useDesk, useText } from "../../context";
import { ExportButton } from "../../export-button";
import type { Key } from "../../text";

export function Export({ query, sheet, title }: { query: object; sheet: Http.CampaignSheet; title: Key }): ReactNode {
  const { api } = useDesk();
  const { t, language } = useText();
  const isAll = sheet === "attempts" || sheet === "calls";
  return (
    <ExportButton
      name={`campaign-${sheet}`}
      file={() =>
        api.download("GET /reports/campaigns/export", { query: { ...query, sheet, format: "xlsx", language } })
      }
      label={isAll ? t(title) : undefined}
      aria-label={isAll ? undefined : t("complianceExport", { what: t(title) })}
    />
  );
}
