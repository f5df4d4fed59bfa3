// Downloads a table that the server makes. It notes exports with personal data in the access log.

import { App, Button } from "antd";
import { type ReactNode, useState } from "react";

import { useDesk, useText } from "../../context";
import { wrong } from "../../desk";
import { save } from "../../reports/workbook";
import type { Key } from "../../text";
import { REPORTS } from "./measures";

export function Export({ query, sheet, title }: { query: string; sheet: string; title: Key }): ReactNode {
  const { api } = useDesk();
  const { t } = useText();
  const { message } = App.useApp();
  const [isBusy, setBusy] = useState(false);
  function download(): void {
    setBusy(true);
    api
      .file(`${REPORTS}/export?${query}&sheet=${sheet}&format=xlsx`)
      .then((file) => save(file, `campaign-${sheet}.xlsx`))
      .catch((error) => void message.error(wrong(error)))
      .finally(() => setBusy(false));
  }
  const isAll = sheet === "attempts" || sheet === "calls";
  return (
    <Button
      loading={isBusy}
      onClick={download}
      aria-label={isAll ? undefined : t("complianceExport", { what: t(title) })}
    >
      {t(isAll ? title : "excel")}
    </Button>
  );
}
