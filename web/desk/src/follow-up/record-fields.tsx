// The filters of the sources that are in our own records.

import { Input } from "antd";
import { type ReactElement, useState } from "react";
import type { Http } from "tandem-client";
import { useText } from "../context";
import { useNames } from "../names";
import { useRead } from "../read";
import { segmentName } from "../sales/parts";
import type { From } from "./api";
import { Choice, Choices, NumberField, type Option, Rows, TextField } from "./inputs";

export interface OriginProps<T> {
  from: T;
  change: (more: Partial<Omit<T, "kind">>) => void;
  choices: Http.FollowUpChoices;
  /** The campaign's questions and form fields. */
  questions: Option[];
}

export function CustomerFields({ from, change }: OriginProps<From<"customers">>): ReactElement {
  const { t } = useText();
  const segments = useRead("GET /sales/segments", {}).answer?.segments ?? [];
  const [fields, setFields] = useState(Object.entries(from.fields ?? {}));
  const options = segments.map((segment) => ({
    value: segment.id,
    label: `${segmentName(t, segment)} (${segment.customers})`,
  }));
  return (
    <>
      <Choices
        label="sourceSegments"
        options={options}
        value={from.segments}
        change={(chosen) => change({ segments: chosen })}
      />
      <TextField label="sourceClass" value={from.class} change={(typed) => change({ class: typed || null })} />
      <TextField label="sourceWords" help="sourceWordsHelp" value={from.q} change={(q) => change({ q })} />
      <Rows<[string, string]>
        label="sourceCustomerFields"
        add="addCondition"
        blank={["", ""]}
        value={fields}
        change={(rows) => {
          setFields(rows);
          change({ fields: Object.fromEntries(rows.filter(([name]) => name)) });
        }}
        row={([name, value], set) => (
          <>
            <Input
              aria-label={t("field")}
              placeholder={t("field")}
              value={name}
              onChange={(event) => set([event.target.value, value])}
            />
            <Input
              aria-label={t("sourceValue")}
              placeholder={t("sourceValue")}
              value={value}
              onChange={(event) => set([name, event.target.value])}
            />
          </>
        )}
      />
    </>
  );
}

type Timed = Pick<From<"missed-calls">, "delay_minutes" | "within_hours">;

function Times({ from, change }: { from: Timed; change: (more: Timed) => void }): ReactElement {
  return (
    <>
      <NumberField
        label="sourceDelay"
        value={from.delay_minutes}
        change={(delay_minutes) => change({ delay_minutes })}
      />
      <NumberField
        label="sourceWithin"
        help="sourceWithinHelp"
        value={from.within_hours}
        change={(within_hours) => change({ within_hours })}
      />
    </>
  );
}

export function MissedCallFields({ from, change, choices }: OriginProps<From<"missed-calls">>): ReactElement {
  const nameOf = useNames();
  return (
    <>
      <Choices
        label="queues"
        help="sourceQueuesHelp"
        options={choices.queues.map((value) => ({ value, label: nameOf("queue", value) }))}
        value={from.queues}
        change={(queues) => change({ queues })}
      />
      <Times from={from} change={change} />
    </>
  );
}

export function WorkOrderFields({ from, change, choices, questions }: OriginProps<From<"work-orders">>): ReactElement {
  const nameOf = useNames();
  const types = choices.order_types.map((type) => ({ value: type.id, label: nameOf.of(type) }));
  return (
    <>
      <Choices label="sourceTypes" options={types} value={from.types} change={(chosen) => change({ types: chosen })} />
      <Times from={from} change={change} />
      <Choice
        label="sourceRating"
        help="sourceRatingHelp"
        isOptional
        options={questions}
        value={from.rating_question}
        change={(name) => change({ rating_question: name || null })}
      />
    </>
  );
}
