// Errors of nodes in the reader's language, found by the code of their reason.
//
// generate-errors.mjs writes the texts. An error without a known reason is shown as the node wrote it.

import type { ErrorReason } from "tandem-client";

import generated from "./error-texts.json";
import { apart, type Language } from "./text";

/** An error of a request, a fault of a draft, or a step of a test. */
export interface Explained {
  message: string;
  reason?: ErrorReason | null;
}

const TEXTS = new Map<string, Record<Language, string>>(Object.entries(generated));

/** The text of an error. `named` can replace a parameter, such as a key of the configuration, with its label. */
export function errorText(
  language: Language,
  { message, reason }: Explained,
  named: (value: string) => string = (value) => value,
): string {
  const template = reason && TEXTS.get(reason.code)?.[language];
  if (!reason || !template) return message;
  return template.replace(/\{(\w+)\}/g, (_, name: string) => apart(named(reason.params[name] ?? "")));
}

/** The text with a capital first letter. */
export function sentence(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1);
}

/** The language of the page, for code outside components. */
export function pageLanguage(): Language {
  return globalThis.document?.documentElement.lang.startsWith("zh") ? "zh" : "en";
}
