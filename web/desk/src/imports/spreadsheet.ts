// A chosen spreadsheet with the user's mapping. The node previews it again whenever a choice changes.

import { useEffect, useMemo, useState } from "react";
import type { Http } from "tandem-client";

import { useDesk, useText } from "../context";
import type { Gives, Input, Route, Takes } from "../routes";

/** The node may wait ten minutes for another file, and check this one for ten more. */
export const IMPORT_WITHIN_MS = 1_260_000;

/** A preview waits for the typing to stop. */
const PAUSE_MS = 300;

export const SPREADSHEETS = ".csv,.tsv,.txt,.xlsx,.xls,.ods";

export interface Previewed {
  file?: Http.ImportReport;
}

/** The routes that import a spreadsheet. */
export type FileRoute = {
  [R in Route]: Takes<R> extends { body: Blob; query?: infer Query }
    ? "mapping" extends keyof Query
      ? R
      : never
    : never;
}[Route];

/** What such a route takes besides the file and the user's mapping. */
export type FileInput<R extends FileRoute> = Omit<Takes<R>, "body">;
export type Preview<R extends FileRoute> = Exclude<Gives<R>, Http.JobView> & Previewed;

export interface Spreadsheet<R, I = unknown> {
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
  /** The route's input with the file and all choices. It is the same object until one of them changes. */
  input: I | undefined;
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
export function useSpreadsheet<R extends FileRoute>(
  route: R,
  given: FileInput<R>,
  limitMib: number,
  ask?: (preview: Preview<R>) => Http.ImportQuestion[],
): Spreadsheet<Preview<R>, Takes<R>> {
  const { api } = useDesk();
  const { t } = useText();
  const [file, setFile] = useState<File>();
  const [choices, setChoices] = useState<Record<string, string>>({});
  const [answer, setAnswer] = useState<{ input: Input; report?: Preview<R>; error?: unknown }>();
  const [answers, setAnswers] = useState<Record<string, string>>({});
  const [round, setRound] = useState(0);
  const { encoding, ...places } = choices;
  const pairs = Object.entries(places).map((pair) => pair.join(":"));
  const answered = Object.keys(answers).length > 0 ? JSON.stringify(answers) : undefined;
  const query = { ...(given as Input).query, mapping: pairs.join(","), encoding, answers: answered };
  const text = JSON.stringify({ ...given, query });
  const input = useMemo((): Input | undefined => file && { ...JSON.parse(text), body: file }, [text, file]);
  const isTooLarge = (file?.size ?? 0) > limitMib * 2 ** 20;

  // biome-ignore lint/correctness/useExhaustiveDependencies: a new round repeats the same request.
  useEffect(() => {
    if (!input || isTooLarge) return;
    let isWanted = true;
    const timer = setTimeout(async () => {
      const trial = { ...input, query: { ...input.query, preview: true } } as unknown as Takes<R>;
      const outcome = await api.call(route, trial, { timeoutMs: IMPORT_WITHIN_MS }).then(
        (report) => ({ report: report as Preview<R> }),
        (error: unknown) => ({ error }),
      );
      if (isWanted) setAnswer({ input, ...outcome });
    }, PAUSE_MS);
    return () => {
      isWanted = false;
      clearTimeout(timer);
    };
  }, [api, route, input, isTooLarge, round]);

  function choose(chosen: File | undefined): void {
    setFile(chosen);
    setChoices({});
    setAnswers({});
    setAnswer(undefined);
  }
  const current = answer?.input === input ? answer : undefined;
  const account = answer?.report?.file;
  const questions = [...(account?.questions ?? []), ...((answer?.report && ask?.(answer.report)) ?? [])];
  const hasOpenQuestions = questions.some(({ words }) => words.some(({ key }) => !answers[key]));
  return {
    file,
    choose,
    choices,
    input: input as Takes<R> | undefined,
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
