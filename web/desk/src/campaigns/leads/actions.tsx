// The buttons that reset, move and remove leads, and the options of each.

import { Button, Checkbox, Input, Select } from "antd";
import { type ReactElement, useState } from "react";
import type { Http } from "tandem-client";
import { useText } from "../../context";
import { Wrong } from "../../orders/parts";
import { useRead } from "../../read";
import { type Campaign, useCampaign } from "../api";
import { Labelled } from "../parts";
import { ACTIONS, ChangeDialog } from "./change-dialog";

const HELP = { reset: "leadsResetHelp", move: "leadsMoveHelp", remove: "leadsRemoveHelp" } as const;

interface Props {
  campaign: Campaign;
  filter: Http.LeadFilter;
  disabled?: boolean;
  /** Some leads were changed. */
  onDone: (change: Http.LeadChange) => void;
  onOpenChange?: (isOpen: boolean) => void;
}

export function LeadActions({
  campaign: { number, state },
  filter,
  disabled = false,
  onDone,
  onOpenChange,
}: Props): ReactElement {
  const { t } = useText();
  const [change, setChange] = useState<Http.LeadChange>();
  function open(action: Http.LeadAction): void {
    setChange({ action, filter, ...(action === "move" && { to: { campaign: number, name: "" } }) });
    onOpenChange?.(true);
  }
  return (
    <>
      {(["reset", "move", "remove"] as const).map((action) => (
        <Button
          key={action}
          disabled={disabled || (action === "reset" && state === "finished")}
          onClick={() => open(action)}
        >
          {t(ACTIONS[action])}
        </Button>
      ))}
      {change && (
        <ChangeDialog
          action={change.action}
          campaign={number}
          change={change}
          close={(report) => {
            setChange(undefined);
            onOpenChange?.(false);
            if (report?.changed) onDone(change);
          }}
        >
          <div>{t(HELP[change.action])}</div>
          {change.to && <Destination to={change.to} onChange={(to) => setChange({ ...change, to })} />}
          {change.to?.campaign !== number && (
            <Checkbox
              checked={change.include_buyers ?? false}
              onChange={({ target }) => setChange({ ...change, include_buyers: target.checked })}
            >
              {t("leadsBuyers")}
            </Checkbox>
          )}
        </ChangeDialog>
      )}
    </>
  );
}

function Destination({
  to,
  onChange,
}: {
  to: Http.LeadDestination;
  onChange: (to: Http.LeadDestination) => void;
}): ReactElement {
  const { t } = useText();
  const { campaign } = to;
  const { answer, error } = useRead("GET /campaigns", { query: { limit: 1_000 } });
  const campaigns = answer?.items.filter(({ number, state }) => state !== "finished" || number === campaign) ?? [];
  const lists = [{ number: 0, name: t("leadsNewList") }, ...(useCampaign(campaign).answer?.lists ?? [])];
  const option = ({ number, name }: { number: number; name: string }): { value: number; label: string } => ({
    value: number,
    label: name,
  });
  return (
    <>
      <Labelled label={t("resultsCampaign")}>
        <Select
          showSearch={{ optionFilterProp: "label" }}
          value={campaign}
          options={campaigns.map(option)}
          onChange={(campaign) => onChange({ campaign, name: to.name ?? "" })}
        />
      </Labelled>
      <Labelled label={t("list")}>
        <Select
          value={to.list ?? 0}
          options={lists.map(option)}
          onChange={(list) => onChange(list ? { campaign, list } : { campaign, name: "" })}
        />
      </Labelled>
      {!to.list && (
        <Labelled label={t("listName")}>
          <Input
            required
            maxLength={100}
            value={to.name ?? ""}
            onChange={({ target }) => onChange({ campaign, name: target.value })}
          />
        </Labelled>
      )}
      <Wrong error={error} />
    </>
  );
}
