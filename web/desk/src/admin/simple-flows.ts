// Menus and announcements are flows of a fixed shape, so that a form can edit them. Pure.
//
// A flow counts as one only if the form would write it back exactly, so saving never loses what the designer added.

import { isSame } from "../merge";
import type { Entry, FlowFile } from "./types";
import { listIn, patched } from "./values";

export const SIMPLE_FLOWS = ["menu", "announcement"];

export interface MenuOption {
  key: string;
  to?: string | undefined;
}

function stepTo(to: unknown): Entry {
  if (typeof to !== "string") return { do: "hang_up" };
  return to.startsWith("queue:") ? { do: "enqueue", queue: to.slice("queue:".length) } : { do: "transfer", number: to };
}

const destinationOf = (step: Entry | undefined): unknown =>
  step?.["queue"] ? `queue:${step["queue"]}` : step?.["number"];

const stepOfKey = (key: string): string => `key_${key.replace("*", "star").replace("#", "hash")}`;

export function flowOf(kind: string, form: Entry): FlowFile {
  const { name: title, language, prompts, otherwise, afterwards } = form;
  const options = listIn<MenuOption>(form, "options").filter(({ to }) => to);
  const choices = Object.fromEntries(options.map(({ key }) => [key, stepOfKey(key)]));
  const steps =
    kind === "menu"
      ? {
          menu: { do: "menu", prompts, choices, on_failure: otherwise ? "no_key" : stepOfKey(options[0]?.key ?? "") },
          ...Object.fromEntries(options.map(({ key, to }) => [stepOfKey(key), stepTo(to)])),
          ...(otherwise ? { no_key: stepTo(otherwise) } : {}),
        }
      : { announcement: { do: "play", prompts, barge_in: false, next: "afterwards" }, afterwards: stepTo(afterwards) };
  return patched({ title, language }, { start: "answer", steps: { answer: { do: "answer", next: kind }, ...steps } });
}

/** In the order of a keypad. */
export const KEYS = [..."1234567890*#"];

export function formOf(kind: string, flow: FlowFile | undefined): Entry | undefined {
  const { title: name, language, steps = {} } = flow ?? {};
  const keys = KEYS.filter((key) => steps[stepOfKey(key)]);
  const options = keys.map((key) => ({ key, to: destinationOf(steps[stepOfKey(key)]) }));
  const form = patched(
    { name, language, prompts: steps[kind]?.["prompts"] },
    kind === "menu"
      ? { options, otherwise: destinationOf(steps["no_key"]) }
      : { afterwards: destinationOf(steps["afterwards"]) },
  );
  return isSame(flowOf(kind, form), flow) ? form : undefined;
}

/** What a menu says until somebody writes their own words. */
export function greetingOf(form: Entry, nameOf: (destination: string) => string): string | undefined {
  const isChinese = form["language"] === "zh";
  const spoken: Record<string, string> = isChinese ? { "*": "星号键", "#": "井号键" } : { "*": "star", "#": "hash" };
  const sentences = listIn<MenuOption>(form, "options").flatMap(({ key, to }) => {
    // In a prompt, braces would be a variable.
    const [name, press] = [to && nameOf(to).replace(/[{}]/g, ""), spoken[key] ?? key];
    if (!name) return [];
    return isChinese ? `${name}请按${press}。` : `For ${name}, press ${press}. `;
  });
  return sentences.join("").trim() || undefined;
}
