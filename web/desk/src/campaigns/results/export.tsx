// Downloads a table that the server makes. It notes exports with personal data in the access log.

import type { ReactNode } from "react";

import { useDesk, useText } from "../../context";
import { ExportButton } from "../../export-button";
import type { Key } from "../../text";
import { REPORTS } from "./measures";

export function Export({ query, sheet, title }: { query: string; sheet: string; title: Key }): ReactNode {
  const { api } = useDesk();
  const { t } = useText();
  const isAll = sheet === "attempts" || sheet === "calls";
  return (
    <ExportButton
      name={`campaign-${sheet}`}
      file={() => api.file(`${REPORTS}/export?${query}&sheet=${sheet}&format=xlsx`)}
      label={isAll ? t(title) : undefined}
      aria-label={isAll ? undefined : t("complianceExport", { what: t(title) })}
    />
  );
}
