// Shows that a person's direct calls are forwarded, which is easily forgotten.

import { Button } from "antd";
import type { ReactNode } from "react";

import { useCommand, useFloor, useText } from "../context";
import { useNames } from "../names";
import { Mark } from "../parts";

export function ForwardedTo({ to }: { to: string }): ReactNode {
  const { t } = useText();
  return t("forwardedTo", { who: useNames()("number", to) });
}

/** A click ends the forwarding. */
export function Forwarded(): ReactNode {
  const { agents, me } = useFloor();
  const { t } = useText();
  const run = useCommand();
  const to = agents[me]?.forwards_to;
  if (!to) return null;
  return (
    <Button className="bar-forwarded" title={t("forwardingEnd")} onClick={() => void run({ do: "forward" })}>
      <Mark tone="held">
        <ForwardedTo to={to} />
      </Mark>
      <span aria-hidden>✕</span>
      <span className="visually-hidden">{t("forwardingEnd")}</span>
    </Button>
  );
}
