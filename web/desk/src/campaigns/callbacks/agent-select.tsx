// Chooses who makes a callback.

import { Select } from "antd";
import type { ReactElement } from "react";
import { useFloor, useText } from "../../context";
import { useNames } from "../../names";

interface Props {
  label: string;
  /** Without an agent, anybody may make the call. */
  agent: string | null | undefined;
  disabled: boolean;
  choose: (agent: string | null) => void;
}

export function AgentSelect({ label, agent, disabled, choose }: Props): ReactElement {
  const { t } = useText();
  const nameOf = useNames();
  const { agents } = useFloor();
  // An agent who has left is no longer on the floor.
  const ids = new Set(["", agent ?? "", ...Object.keys(agents)]);
  return (
    <Select
      className="plan-agent"
      aria-label={label}
      showSearch={{ optionFilterProp: "label" }}
      disabled={disabled}
      value={agent ?? ""}
      options={[...ids].map((value) => ({ value, label: value ? nameOf("person", value) : t("planAnyAgent") }))}
      onChange={(chosen) => choose(chosen || null)}
    />
  );
}
