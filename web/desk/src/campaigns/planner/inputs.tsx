// The inputs of a campaign's forms. Each is given the path of its value, and shows a refusal of that value below it.

import { Button, Checkbox, Input, InputNumber, Select, type SelectProps } from "antd";
import { createContext, type ReactElement, type ReactNode, useContext, useEffect, useMemo } from "react";
import { useFilters } from "../../address";
import { codeOf, Refused } from "../../api";
import { type Text, useText } from "../../context";
import { wrong } from "../../desk";
import { errorText, sentence } from "../../errors";
import type { FormState } from "../../form";
import { Sheet } from "../../parts";
import type { Key } from "../../text";
import type { Settings } from "../api";
import { FIELDS, fieldOf, refusedPath, valueAt, withValue } from "./fields";

/** What is wrong with a form, and the value that it concerns. */
export class Fault extends Error {
  constructor(
    readonly path: string | undefined,
    readonly text: string,
  ) {
    super(text);
  }
}

export interface SettingsForm {
  values: Partial<Settings>;
  change: (path: string, value: unknown) => void;
  fault: Fault | undefined;
}

export const FormContext = createContext<SettingsForm>({ values: {}, change: () => undefined, fault: undefined });

export const useSettings = (): SettingsForm => useContext(FormContext);

/** The label of a field, or the text itself if it names none. */
export function labelOf(t: Text["t"], path: string): string {
  const field = fieldOf(path);
  const label = Object.hasOwn(FIELDS, field) && FIELDS[field]?.[1];
  return label ? t(label) : path;
}

/** A refusal in the form's own words, and the value that it concerns. */
function faultOf({ t, language }: Text, values: object, error: unknown): Fault {
  if (error instanceof Fault) return error;
  if (codeOf(error) === "conflict") return new Fault(undefined, t("planConflict"));
  if (!(error instanceof Refused) || !error.body.reason) return new Fault(undefined, wrong(error));
  const { reason } = error.body;
  const path = refusedPath(values, reason);
  if (reason.code === "campaign-schedule-empty") return new Fault(path, t("planScheduleEmpty"));
  const named = (value: string): string => (path && value === fieldOf(path) ? labelOf(t, value) : value);
  return new Fault(path, sentence(errorText(language, error.body, named)));
}

const idOf = (path: string): string => `setting-${path}`;

/** A form as its inputs see it. Brings the refused field into view, or else the one that the address names. */
export function useFields<T extends Partial<Settings>>({
  value,
  set,
  failure,
  clearError,
}: FormState<T>): SettingsForm {
  const text = useText();
  const [{ field }] = useFilters();
  // biome-ignore lint/correctness/useExhaustiveDependencies: a refusal is about the values that were sent.
  const fault = useMemo(() => (failure ? faultOf(text, value, failure) : undefined), [failure]);
  useEffect(() => {
    const element = document.getElementById(idOf(fault?.path ?? field ?? ""));
    element?.scrollIntoView({ block: "center" });
    element?.focus({ preventScroll: true });
  }, [fault, field]);
  function change(path: string, to: unknown): void {
    set((values) => withValue(values, path, to));
    clearError();
  }
  return { values: value, change, fault };
}

/** What is wrong with a value, and its help. */
function Remarks({ at }: { at: string }): ReactElement {
  const { t } = useText();
  const { fault } = useSettings();
  const help = FIELDS[fieldOf(at)]?.[2];
  return (
    <div id={`${idOf(at)}-remarks`} className="plan-remarks">
      {fault?.path === at && <div className="order-wrong">{fault.text}</div>}
      {help && <div className="soft small">{t(help, { example: "{name}" })}</div>}
    </div>
  );
}

/** The value of `<input type="datetime-local">`, in the browser's time zone. */
function localTime(ms: number): string {
  return new Date(ms - new Date(ms).getTimezoneOffset() * 60_000).toISOString().slice(0, 16);
}

interface FieldProps {
  at: string;
  /** For a choice. `empty` is stored when it is cleared; without it, it cannot be cleared. */
  options?: SelectProps["options"];
  empty?: "" | null;
  placeholder?: string;
}

export function Field({ at, options = [], empty, placeholder = "" }: FieldProps): ReactElement {
  const { t } = useText();
  const { values, change, fault } = useSettings();
  const kind = FIELDS[fieldOf(at)]?.[0];
  const value = valueAt(values, at);
  const set = (next: unknown): void => change(at, next);
  const common = {
    id: idOf(at),
    "aria-describedby": `${idOf(at)}-remarks`,
    ...(fault?.path === at && { status: "error" as const, "aria-invalid": true }),
  };

  function input(): ReactElement {
    const rows = { minRows: kind === "long" ? 2 : 1, maxRows: 16 };
    switch (kind) {
      case "long":
        return (
          <Input.TextArea
            {...common}
            autoSize={rows}
            value={String(value ?? "")}
            onChange={(e) => set(e.target.value)}
          />
        );
      case "lines": {
        const lines = ((value ?? []) as string[]).join("\n");
        const split = (text: string): void => set(text ? text.split("\n") : []);
        const tidy = (): void => set(lines.split("\n").filter((line) => line.trim()));
        return (
          <Input.TextArea
            {...common}
            autoSize={rows}
            value={lines}
            onChange={(e) => split(e.target.value)}
            onBlur={tidy}
          />
        );
      }
      case "whole":
      case "decimal":
        return (
          <InputNumber
            {...common}
            min={0}
            {...(kind === "whole" && { precision: 0 })}
            value={value as number}
            onChange={set}
          />
        );
      case "time": {
        const time = typeof value === "number" ? localTime(value) : "";
        const parse = (text: string): void => set(text ? new Date(text).getTime() : null);
        return (
          <Input
            {...common}
            type="datetime-local"
            max="9999-12-31T23:59"
            value={time}
            onChange={(e) => parse(e.target.value)}
          />
        );
      }
      case "choice":
      case "yes-no":
        return (
          <Select
            {...common}
            {...(Array.isArray(value) && { mode: "multiple" as const })}
            showSearch={{ optionFilterProp: "label" }}
            allowClear={empty !== undefined}
            options={options}
            placeholder={placeholder}
            value={kind === "yes-no" ? (value?.toString() ?? null) : value || null}
            onChange={(chosen) => set(kind === "yes-no" && chosen ? chosen === "true" : (chosen ?? empty))}
          />
        );
      default:
        return (
          <Input {...common} autoComplete="off" value={String(value ?? "")} onChange={(e) => set(e.target.value)} />
        );
    }
  }

  return (
    <div className={`plan-field plan-${kind}`}>
      {kind === "switch" ? (
        <Checkbox id={common.id} checked={value === true} onChange={(event) => set(event.target.checked)}>
          {labelOf(t, at)}
        </Checkbox>
      ) : (
        <>
          <label htmlFor={common.id}>{labelOf(t, at)}</label>
          {input()}
        </>
      )}
      <Remarks at={at} />
    </div>
  );
}

/** Several inputs under the label of the value that they make up. */
export function Group({ at, children }: { at: string; children: ReactNode }): ReactElement {
  const { t } = useText();
  return (
    <fieldset id={idOf(at)} tabIndex={-1} className="plan-group">
      <legend>{labelOf(t, at)}</legend>
      <Remarks at={at} />
      {children}
    </fieldset>
  );
}

/** A sheet for one setting that has many parts. */
export function Section({ at, children }: { at: string; children: ReactNode }): ReactElement {
  const { t } = useText();
  return (
    <Sheet title={labelOf(t, at)}>
      <div id={idOf(at)} tabIndex={-1} className="stack">
        <Remarks at={at} />
        {children}
      </div>
    </Sheet>
  );
}

interface RowsProps {
  at: string;
  /** What one row is called, with the place `{place}`. */
  title: Key;
  add: Key;
  blank: object;
  row: (path: string) => ReactNode;
}

/** A list whose rows are added, moved and removed. */
export function Rows({ at, title, add, blank, row }: RowsProps): ReactElement {
  const { t } = useText();
  const { values, change } = useSettings();
  const rows = (valueAt(values, at) ?? []) as object[];
  const moveUp = (place: number): void =>
    change(at, rows.toSpliced(place, 1).toSpliced(place - 1, 0, rows[place] ?? blank));
  return (
    <>
      {[...rows.keys()].map((place) => {
        const name = t(title, { place: place + 1 });
        return (
          <fieldset key={place} className="plan-row" aria-label={name}>
            <div className="plan-fields">{row(`${at}.${place}`)}</div>
            <div className="row">
              <Button
                size="small"
                disabled={place === 0}
                aria-label={`${t("learnUp")} ${name}`}
                onClick={() => moveUp(place)}
              >
                {t("learnUp")}
              </Button>
              <Button
                size="small"
                aria-label={`${t("remove")} ${name}`}
                onClick={() => change(at, rows.toSpliced(place, 1))}
              >
                {t("remove")}
              </Button>
            </div>
          </fieldset>
        );
      })}
      <div>
        <Button onClick={() => change(at, [...rows, blank])}>{t(add)}</Button>
      </div>
    </>
  );
}
