// The centre's own fields of customers, and how their stored values read.

import type { Http } from "tandem-client";

import { useText } from "../context";
import { useRead } from "../read";

export type Field = Http.CustomerField;

export function keyOf({ key, name }: Field): string {
  return key ?? name;
}

/** Whether a value has the stored form of its field's type. One from before the field was defined may not. */
export function fits({ type, choices = [] }: Field, value: string): boolean {
  if (value === "") return true;
  if (type === "number") return /^-?\d+(\.\d+)?$/.test(value);
  if (type === "date") return new Date(value).toJSON()?.slice(0, 10) === value;
  if (type === "yes-no") return value === "yes" || value === "no";
  return type !== "choice" || choices.includes(value);
}

export function useFields(): Field[] {
  return useRead("GET /customer-fields", {}).answer?.items ?? [];
}

export type Fact = [label: string, text: string];

/** Labels the values of a customer. The defined fields come first, in their order. */
export function useFacts(): (values: Record<string, string> | undefined) => Fact[] {
  const { t } = useText();
  const fields = useFields();
  return (values = {}) => {
    const rest = new Map(Object.entries(values));
    const defined = fields.flatMap((field): Fact[] => {
      const value = rest.get(keyOf(field));
      rest.delete(keyOf(field));
      if (!value) return [];
      const isYesNo = field.type === "yes-no" && fits(field, value);
      return [[field.name, isYesNo ? t(value === "yes" ? "yes" : "no") : value]];
    });
    return [...defined, ...rest];
  };
}
