// The filters above the list of calls. They are kept in the address.

import { Button, Input, Select } from "antd";
import { type ReactElement, useEffect, useRef, useState } from "react";
import type { Outcome } from "tandem-client";

import { useFilters } from "../address";
import { useDesk, useFloor, useText } from "../context";
import { useNames } from "../names";
import { useRead } from "../read";
import { PeriodFilter } from "../reports/period-filter";
import { isAtLeast, roleIn } from "../rights";
import { type Key, keyOf } from "../text";

const OUTCOMES: Outcome[] = [
  "answered",
  "abandoned",
  "busy",
  "no-answer",
  "ivr-completed",
  "left-message",
  "waited-too-long",
  "queue-full",
  "failed",
  "closed",
  "rejected",
  "not-reached",
];

/** The filters that are shown only on request, or while one of them is set. */
const FOLDED = ["agent", "queue", "outcome", "direction", "disposition", "talk"];

/** The pause after the last key. */
const TYPING_MS = 300;

export function FilterBar(): ReactElement {
  const { person } = useDesk();
  const { t } = useText();
  const name = useNames();
  const { agents, queues } = useFloor();
  const [filters, setFilters] = useFilters();
  const [isExpanded, setExpanded] = useState(false);
  const showsAll = isExpanded || FOLDED.some((key) => filters[key]);
  const former = useRead("GET /team/former", showsAll && isAtLeast(person, "agent", "system") ? {} : undefined).answer;

  const select = (key: string, label: Key, options: [value: string, label: string][]): ReactElement => (
    <Select<string | null>
      allowClear
      showSearch={{ optionFilterProp: "label" }}
      aria-label={t(label)}
      placeholder={t(label)}
      style={{ width: 150 }}
      popupMatchSelectWidth={false}
      options={options.map(([value, text]) => ({ value, label: text }))}
      value={filters[key] ?? null}
      onChange={(value) => setFilters({ [key]: value ?? undefined })}
    />
  );
  const named = (kind: string, ids: object): [string, string][] => Object.keys(ids).map((id) => [id, name(kind, id)]);
  const outcomes = OUTCOMES.map((value): [string, string] => [value, t(keyOf("o", value))]);
  const directions = Object.entries({ inbound: t("inbound"), outbound: t("outbound") });
  const dispositions = new Map(Object.values(queues).flatMap((queue) => Object.entries(queue.dispositions)));
  return (
    <search className="row filters">
      <TextFilter name="number" label="number" type="text" />
      <PeriodFilter fallback="always" />
      {showsAll ? (
        <>
          {roleIn(person, "calls") !== "agent" &&
            select("agent", "agent", named("person", { ...agents, ...former?.people }))}
          {select("queue", "queue", named("queue", { ...queues, ...former?.queues }))}
          {select("outcome", "outcome", outcomes)}
          {select("direction", "direction", directions)}
          {select("disposition", "disposition", [...dispositions])}
          <TextFilter name="talk" label="talkAtLeast" type="number" />
        </>
      ) : (
        <Button type="link" onClick={() => setExpanded(true)}>
          {t("moreFilters")}
        </Button>
      )}
    </search>
  );
}

/** Its text goes into the address after a pause, and follows the address when that changes. */
function TextFilter({ name, label, type }: { name: string; label: Key; type: "text" | "number" }): ReactElement {
  const { t } = useText();
  const [filters, setFilters] = useFilters();
  const applied = filters[name] ?? "";
  const [typed, setTyped] = useState<string>();
  const apply = useRef(setFilters);
  apply.current = setFilters;
  if (typed === applied) setTyped(undefined);
  useEffect(() => {
    if (typed === undefined) return;
    const timer = setTimeout(() => apply.current({ [name]: typed }, { replace: true }), TYPING_MS);
    return () => clearTimeout(timer);
  }, [name, typed]);
  return (
    <Input
      allowClear
      type={type}
      aria-label={t(label)}
      placeholder={t(label)}
      style={{ width: 200 }}
      value={typed ?? applied}
      onChange={(event) => setTyped(event.target.value)}
    />
  );
}
