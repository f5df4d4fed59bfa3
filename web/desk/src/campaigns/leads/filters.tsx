// The filters of the Leads tab. They are kept in the address.

import { AutoComplete, Button, Input, Select } from "antd";
import { type ComponentProps, type ReactElement, useEffect, useRef, useState } from "react";
import type { Http } from "tandem-client";

import { type Filters, useFilters } from "../../address";
import { useText } from "../../context";
import type { Key } from "../../text";
import type { Campaign } from "../api";
import { Labelled } from "../parts";
import { useOutcomes } from "../planner/handover";
import { LEAD_STATES } from "../planner/progress";
import { resultChoices } from "../results/retired";

/** Each change may read a million leads, so typing waits for a pause. */
const TYPING_MS = 400;

/** The filter as the API takes it. Days are those of the browser. */
export function filterOf({
  q,
  list,
  state,
  outcome,
  result,
  min,
  max,
  from,
  to,
  column,
  value,
}: Filters): Http.LeadFilter {
  return {
    ...(q && { q }),
    ...(list && { list: Number(list) }),
    ...(state && { states: split(state) as Http.LeadState[] }),
    ...(outcome && { outcomes: split(outcome) as Http.CampaignOutcome[] }),
    ...(result && { results: split(result) }),
    ...(min && { attempts_min: Number(min) }),
    ...(max && { attempts_max: Number(max) }),
    ...(from && { called_from_ms: Date.parse(`${from}T00:00`) }),
    ...(to && { called_before_ms: Date.parse(`${to}T24:00`) }),
    ...(column && { fields: { [column]: value ?? "" } }),
  };
}

const split = (text: string | undefined): string[] => text?.split("\n") ?? [];

export function LeadFilters({ campaign, columns }: { campaign: Campaign; columns: string[] }): ReactElement {
  const { t } = useText();
  const [filters, setFilters] = useFilters();
  const [column, setColumn] = useTyped("column");
  // The rarer filters would push the leads off the screen.
  const [isExpanded, setExpanded] = useState(false);
  if (!isExpanded && ["min", "max", "from", "to", "column"].some((name) => filters[name])) setExpanded(true);
  const choices: [string, Key, { value: string; label: string }[]][] = [
    ["state", "state", Object.entries(LEAD_STATES).map(([value, [label]]) => ({ value, label: t(label) }))],
    ["outcome", "leadsOutcome", useOutcomes()],
    ["result", "leadsResult", resultChoices(campaign, t)],
  ];
  return (
    <div className="plan-fields plan-filters">
      <Typed name="q" label="planFindLead" type="search" />
      <Labelled label={t("list")}>
        <Select
          value={filters["list"] ?? ""}
          options={[
            { value: "", label: t("planAllLists") },
            ...campaign.lists.map(({ number, name }) => ({ value: String(number), label: name })),
          ]}
          onChange={(list) => setFilters({ list })}
        />
      </Labelled>
      {choices.map(([name, label, options]) => (
        <Labelled key={name} label={t(label)}>
          <Select
            mode="multiple"
            popupMatchSelectWidth={false}
            showSearch={{ optionFilterProp: "label" }}
            value={split(filters[name])}
            options={options}
            onChange={(chosen) => setFilters({ [name]: chosen.join("\n") })}
          />
        </Labelled>
      ))}
      {isExpanded ? (
        <>
          <Typed name="min" label="leadsAttemptsMin" type="number" min={0} />
          <Typed name="max" label="leadsAttemptsMax" type="number" min={0} />
          <Typed name="from" label="leadsCalledFrom" type="date" max="9999-12-31" />
          <Typed name="to" label="leadsCalledTo" type="date" max="9999-12-31" />
          <Labelled label={t("column")}>
            <AutoComplete value={column} options={columns.map((value) => ({ value }))} onChange={setColumn} />
          </Labelled>
          {column && <Typed name="value" label="leadsValue" placeholder={t("empty")} />}
        </>
      ) : (
        <Button type="link" onClick={() => setExpanded(true)}>
          {t("moreFilters")}
        </Button>
      )}
    </div>
  );
}

/** A filter's text, which goes into the address after a pause. */
function useTyped(name: string): [string, (text: string) => void] {
  const [filters, setFilters] = useFilters();
  const applied = filters[name] ?? "";
  const [typed, setTyped] = useState(applied);
  const apply = useRef(setFilters);
  apply.current = setFilters;
  useEffect(() => setTyped(applied), [applied]);
  useEffect(() => {
    const timer = setTimeout(() => typed !== applied && apply.current({ [name]: typed }, { replace: true }), TYPING_MS);
    return () => clearTimeout(timer);
  }, [name, typed, applied]);
  return [typed, setTyped];
}

function Typed({ name, label, ...rest }: { name: string; label: Key } & ComponentProps<typeof Input>): ReactElement {
  const { t } = useText();
  const [typed, setTyped] = useTyped(name);
  return (
    <Labelled label={t(label)}>
      <Input {...rest} maxLength={200} value={typed} onChange={({ target }) => setTyped(target.value)} />
    </Labelled>
  );
}
