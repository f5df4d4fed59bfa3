// A chosen spreadsheet with the user's mapping. The node previews it again whenever a choice changes.

import { useEffect, useState } from "react";
import type { Http } from "tandem-client";

import { useDesk, useText } from "../context";

/** The node may wait ten minutes for another file, and check this one for ten more. */
export const IMPORT_WITHIN_MS = 1_260_000;

/** A preview waits for the typing to stop. */
const PAUSE_MS = 300;

export const SPREADSHEETS = ".csv,.tsv,.txt,.xlsx,.xls,.ods";

export interface Previewed {
  file?: Http.ImportReport;
}

export interface Spreadsheet<R> {
  file: File | undefined;
  choose: (file: File | undefined) => void;
  /** By sheet (`2`), by column (`2.C`), and `encoding`. */
  choices: Record<string, string>;
  change: (key: string, value: string) => void;
  questions: Http.ImportQuestion[];
  /** By the keys of the questions' words. */
  answers: Record<string, string>;
  answer: (key: string, value: string) => void;
  hasOpenQuestions: boolean;
  /** Repeats the preview, after a change on the node. */
  again: () => void;
  /** The route with all choices. */
  path: string;
  isChecking: boolean;
  /** The preview for the present choices, unless the file would be refused. */
  report: R | undefined;
  /** The same, even if it would be refused. */
  preview: R | undefined;
  /** The latest account of the file, which stays while the next is fetched. */
  account: Http.ImportReport | undefined;
  error: unknown;
}

/** `ask` adds the questions that only the page can know. */
export function useSpreadsheet<R extends Previewed>(
  route: string,
  limitMib: number,
  ask?: (preview: R) => Http.ImportQuestion[],
): Spreadsheet<R> {
  const { api } = useDesk();
  const { t } = useText();
  const [file, setFile] = useState<File>();
  const [choices, setChoices] = useState<Record<string, string>>({});
  const [answer, setAnswer] = useState<{ path: string; report?: R; error?: unknown }>();
  const [answers, setAnswers] = useState<Record<string, string>>({});
  const [round, setRound] = useState(0);
  const { encoding, ...places } = choices;
  const mapping = Object.entries(places)
    .map((pair) => pair.join(":"))
    .join(",");
  const query = new URLSearchParams({ mapping, ...(encoding && { encoding }) });
  if (Object.keys(answers).length > 0) query.set("answers", JSON.stringify(answers));
  const path = `${route}${route.includes("?") ? "&" : "?"}${query}`;
  const isTooLarge = (file?.size ?? 0) > limitMib * 2 ** 20;

  // biome-ignore lint/correctness/useExhaustiveDependencies: a new round repeats the same request.
  useEffect(() => {
    if (!file || isTooLarge) return;
    let isWanted = true;
    const timer = setTimeout(async () => {
      const asked = api.ask<R>(`${path}&preview=true`, { method: "POST", body: file, within: IMPORT_WITHIN_MS });
      const outcome = await asked.then(
        (report) => ({ report }),
        (error: unknown) => ({ error }),
      );
      if (isWanted) setAnswer({ path, ...outcome });
    }, PAUSE_MS);
    return () => {
      isWanted = false;
      clearTimeout(timer);
    };
  }, [api, file, isTooLarge, path, round]);

  function choose(chosen: File | undefined): void {
    setFile(chosen);
    setChoices({});
    setAnswers({});
    setAnswer(undefined);
  }
  const current = answer?.path === path ? answer : undefined;
  const account = answer?.report?.file;
  const questions = [...(account?.questions ?? []), ...((answer?.report && ask?.(answer.report)) ?? [])];
  const hasOpenQuestions = questions.some(({ words }) => words.some(({ key }) => !answers[key]));
  return {
    file,
    choose,
    choices,
    path,
    account,
    change: (key, value) => setChoices({ ...choices, [key]: value }),
    questions,
    answers,
    hasOpenQuestions,
    answer: (key, value) => setAnswers({ ...answers, [key]: value }),
    again: () => setRound((before) => before + 1),
    isChecking: Boolean(file) && !isTooLarge && !current,
    preview: current?.report,
    report: account?.error || hasOpenQuestions ? undefined : current?.report,
    error: isTooLarge ? t("fileTooLarge", { limit: limitMib }) : current?.error,
  };
}
