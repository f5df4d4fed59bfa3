// Every change goes this way: the node checks it, the administrator confirms its consequences, and it takes effect.

import { App } from "antd";
import { useRef, useState } from "react";

import type { Http } from "tandem-client";

import { loadBranding } from "../branding";
import { useDesk, useText } from "../context";
import { wrong } from "../desk";
import { errorText, sentence } from "../errors";
import { refresh } from "../query";
import { type Gives, useCall } from "../routes";
import { Gone, type Plan, setting, Taken } from "./changes";
import { faultLine } from "./faults";
import { Catalog, useCatalog, WHOLE } from "./objects";
import { summary } from "./summary";
import type { Entry, Fault, Texts } from "./types";
import { wordOf } from "./words";

/** Longer than a node waits for a commit. */
const TIMEOUT_MS = 60_000;

export interface Options {
  /** Asked even if the change has no consequences, with the label of the button that confirms it. */
  question?: [title: string, confirm: string];
  /** Shows the faults in place of a dialog. */
  onFaults?: (faults: Fault[]) => void;
  /** The page has already said what will happen. */
  isConfirmed?: boolean;
}

export interface Saving {
  /** `plan` gets the objects as they are now. */
  save: (plan: (catalog: Catalog) => Plan, options?: Options) => Promise<boolean>;
  /** Replaces the whole configuration, unless it has changed since it was read. Null returns to the nodes' files. */
  replace: (held: Http.Edition, draft: Texts | null, note: string, options: Options) => Promise<boolean>;
  isSaving: boolean;
}

/** Shows why some work failed. */
export function useTries(): (work: Promise<unknown>) => Promise<boolean> {
  const { message } = App.useApp();
  return (work) =>
    work.then(
      () => true,
      (error: unknown) => {
        void message.error(sentence(wrong(error)), 8);
        return false;
      },
    );
}

const bullets = (lines: string[]): React.ReactNode =>
  lines.length > 0 && (
    <ul className="admin-bullets">
      {[...new Set(lines)].map((line) => (
        <li key={line}>{line}</li>
      ))}
    </ul>
  );

export function useSave(): Saving {
  const { t, language } = useText();
  const { modal, message } = App.useApp();
  const [desk, call, shown] = [useDesk(), useCall(), useCatalog()];
  const [isSaving, setSaving] = useState(false);
  const isRunning = useRef(false);

  function refuse(faults: Fault[], { onFaults }: Options): false {
    if (onFaults) onFaults(faults);
    else
      modal.error({
        title: t("adminNotSaved"),
        content: bullets(faults.map((one) => faultLine(language, shown, one))),
      });
    return false;
  }

  async function isAccepted(
    preview: Gives<"POST /configuration/preview">,
    options: Options,
    notes: string[] = [],
  ): Promise<boolean> {
    if (preview.faults.length > 0) return refuse(preview.faults, options);
    options.onFaults?.([]);
    const lines = [...notes, ...preview.consequences.map((one) => sentence(errorText(language, one)))];
    if (options.isConfirmed || (lines.length === 0 && !options.question)) return true;
    const [title, okText] = options.question ?? [t("adminConsequences"), t("adminSaveAnyway")];
    return modal.confirm({
      title,
      okText,
      cancelText: t("cancel"),
      width: 520,
      content: bullets(lines),
      okButtonProps: { danger: true },
      focusable: { autoFocusButton: "cancel" },
    });
  }

  async function run(options: Options, commit: () => Promise<unknown>): Promise<boolean> {
    if (isRunning.current) return false;
    isRunning.current = true;
    setSaving(true);
    try {
      if (!(await commit())) return false;
      await Promise.all([refresh("/api/v1/configuration/objects"), loadBranding(desk.api)]);
      void refresh("/api/v1/sign-in/accounts");
      void refresh("/api/v1/configuration/warnings");
      void message.success({ key: "saved", content: t("adminSaved") });
      return true;
    } catch (error) {
      const known = error instanceof Gone ? t("adminGone") : error instanceof Taken && t("adminTaken");
      return refuse([{ message: known || wrong(error) }], options);
    } finally {
      isRunning.current = false;
      setSaving(false);
    }
  }

  return {
    isSaving,
    save: (plan, options = {}) =>
      run(options, async () => {
        const { changes, overwrites } = plan(new Catalog((await call("GET /configuration/objects", {})).kinds));
        const notes = overwrites?.keys.map((key) =>
          t("adminOverwrites", { what: wordOf(language, overwrites.kind, key) }),
        );
        const preview = await call("POST /configuration/preview", { json: { changes } }, TIMEOUT_MS);
        // The node checks the result, in which a removed object is simply missing.
        const faults = preview.faults.map((fault): Fault => {
          const named = Object.values(fault.reason?.params ?? {});
          const used = changes.find(
            ({ action, id }) => action === "archive" && fault.kind && fault.id !== id && named.includes(id),
          );
          return used
            ? { ...fault, reason: null, message: t("adminStillUsed", { name: shown.title(used.kind, used.id) }) }
            : fault;
        });
        if (faults.length > 0) return refuse(faults, options);
        return (
          (await isAccepted(preview, options, notes)) &&
          call("POST /configuration/changes", { json: { changes } }, TIMEOUT_MS)
        );
      }),
    replace: (held, draft, note, options) =>
      run(options, async () => {
        const preview = draft
          ? await call("POST /configuration/preview", { json: { draft } }, TIMEOUT_MS)
          : { faults: [], consequences: [] };
        const parsed = draft
          ? await call("POST /configuration/draft", { json: { draft, edits: [] } }, TIMEOUT_MS)
          : held;
        return (
          (await isAccepted(preview, options, summary(language, shown, held, parsed))) &&
          call("PUT /configuration", { json: { over: held.revision, draft, note } }, TIMEOUT_MS)
        );
      }),
  };
}

/** Sets keys of the centre's settings. Null removes one. */
export function useSaveCentre(): (keys: Entry) => Promise<boolean> {
  const { save } = useSave();
  return (keys) => save((catalog) => ({ changes: [setting(catalog, "centre", WHOLE, keys)] }));
}
