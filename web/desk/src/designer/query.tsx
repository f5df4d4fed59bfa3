// Runs the query of a database step during a simulated call.

import { Button } from "antd";
import type { ReactElement } from "react";
import type { Http } from "tandem-client";

import { useText } from "../context";
import { Wrong } from "../orders/parts";
import { useWrite } from "../write";

interface Props {
  query: Http.DatabaseQuery;
  /** Gets the variables of the first row, or nothing if there is no row. */
  found: (row: Record<string, string> | undefined) => void;
}

export function RunQuery({ query, found }: Props): ReactElement {
  const { t } = useText();
  const { run, error, isBusy } = useWrite({ isInline: true });
  const ask = () => run(async (call) => found((await call("POST /flows/try/query", { json: query })).row ?? undefined));
  return (
    <div>
      <Button type="primary" loading={isBusy} onClick={ask}>
        {t("runQuery")}
      </Button>
      <Wrong error={error} />
    </div>
  );
}
