// Runs the query of a database step during a simulated call.

import { useMutation } from "@tanstack/react-query";
import { Button } from "antd";
import type { ReactElement } from "react";
import type { Http } from "tandem-client";

import { useDesk, useText } from "../context";
import { wrong } from "../desk";

interface Props {
  query: Http.DatabaseQuery;
  /** Gets the variables of the first row, or nothing if there is no row. */
  found: (row: Record<string, string> | undefined) => void;
}

export function RunQuery({ query, found }: Props): ReactElement {
  const { api } = useDesk();
  const { t } = useText();
  const { mutate, error, isPending } = useMutation({
    networkMode: "always",
    mutationFn: () => api.ask<Http.DatabaseAnswer>("/api/v1/flows/try/query", { method: "POST", json: query }),
  });
  const run = (): void => mutate(undefined, { onSuccess: ({ row }) => found(row ?? undefined) });
  return (
    <div>
      <Button type="primary" loading={isPending} onClick={run}>
        {t("runQuery")}
      </Button>
      {error && (
        <div role="alert" className="set-fault">
          {wrong(error)}
        </div>
      )}
    </div>
  );
}
