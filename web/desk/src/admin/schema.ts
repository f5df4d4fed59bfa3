// The schema of each kind's form.

import { createContext, useContext } from "react";

import type { Schema } from "./field";

const TEXT: Schema = { type: "string" };
const SPOKEN = { name: TEXT, prompts: { format: "prompts" }, language: { enum: ["en", "zh"] } };

/** The schema of the whole configuration. */
export const SchemaContext = createContext<Schema>({});

export function useSchema(kind: string): Schema {
  const section = useContext(SchemaContext).properties?.[kind] ?? {};
  if (kind === "menu") return { properties: { ...SPOKEN, otherwise: TEXT } };
  if (kind === "announcement") return { properties: { ...SPOKEN, afterwards: TEXT } };
  return kind === "reasons" ? { properties: { reasons: section } } : (section.items ?? section);
}
