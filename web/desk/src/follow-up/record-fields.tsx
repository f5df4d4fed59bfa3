// The filters of the sources that are in our own records.

import { Input } from "antd";
import { type ReactElement, useState } from "react";
import type { Http } from "tandem-client";

import { useText } from "../context";
import { useGet } from "../query";
import { SALES } from "../sales/api";
import { segmentName } from "../sales/parts";
import type { From } from "./api";
import { Choice, Choices, NumberField, plain, Rows, TextField } from "./inputs";

export interface OriginProps<T> {
  from: T;
  change: (more: Partial<Omit<T, "kind">>) => void;
  choices: Http.FollowUpChoices;
  /** The names of the campaign's questions and form fields. */
  questions: string[];
}

export function CustomerFields({ from, change }: OriginProps<From<"customers">>): ReactElement {
  const { t } = useText();
  const segments = useGet<Http.SegmentOverview>(`${SALES}/segments`).answer?.segments ?? [];
  const [fields, setFields] = useState<[string, string][]>([]);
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
        add="sourceAddCondition"
        blank={["", ""]}
        value={fields}
        change={(rows) => {
          setFields(rows);
          change({ fields: Object.fromEntries(rows.filter(([name]) => name)) });
        }}
        row={([name, value], set) => (
          <>
            <Input
              aria-label={t("sourceField")}
              placeholder={t("sourceField")}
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
  return (
    <>
      <Choices
        label="sourceQueues"
        help="sourceQueuesHelp"
        options={plain(choices.queues)}
        value={from.queues}
        change={(queues) => change({ queues })}
      />
      <Times from={from} change={change} />
    </>
  );
}

export function WorkOrderFields({ from, change, choices, questions }: OriginProps<From<"work-orders">>): ReactElement {
  const { language } = useText();
  const types = choices.order_types.map(({ id, name, name_zh }) => ({
    value: id,
    label: (language === "zh" && name_zh) || name || id,
  }));
  return (
    <>
      <Choices label="sourceTypes" options={types} value={from.types} change={(chosen) => change({ types: chosen })} />
      <Times from={from} change={change} />
      <Choice
        label="sourceRating"
        help="sourceRatingHelp"
        isOptional
        options={plain(questions)}
        value={from.rating_question}
        change={(name) => change({ rating_question: name || null })}
      />
    </>
  );
}
