// Every change goes this way: the node checks it, the administrator confirms its consequences, and it takes effect.

import { App } from "antd";

import type { Http } from "tandem-client";
import { loadBranding } from "../branding";
import { useDesk, useText } from "../context";
import { wrong } from "../desk";
import { refreshed } from "../freshness";
import { Cancelled, Refused } from "../refused";
import type { Call, Gives } from "../routes";
import { useWrite } from "../write";
import { Gone, type Plan, restoring, setting, Taken } from "./changes";
import { faultLine, faultText } from "./faults";
import { Catalog, useCatalog, WHOLE } from "./objects";
import { summary } from "./summary";
import type { Entry, Fault, Texts } from "./types";
import { wordOf } from "./words";

/** Longer than a node waits for a commit. */
const SLOW = { timeoutMs: 60_000 };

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
  save: (plan: (catalog: Catalog, call: Call) => Promise<Plan> | Plan, options?: Options) => Promise<boolean>;
  /** Brings an archived object back with its members, and sets these keys. */
  restore: (kind: string, id: string, keys: Entry) => Promise<boolean>;
  /** Replaces the whole configuration, unless it has changed since it was read. Null returns to the nodes' files. */
  replace: (held: Http.Edition, draft: Texts | null, note: string, options: Options) => Promise<boolean>;
  isSaving: boolean;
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
  const [{ api }, shown, write] = [useDesk(), useCatalog(), useWrite()];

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
    const lines = [...notes, ...preview.consequences.map((one) => faultText(language, shown, one))];
    if (options.isConfirmed || (lines.length === 0 && !options.question)) return true;
    const [title, okText] = options.question ?? [t("adminConsequences"), t("saveAnyway")];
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

  function run(options: Options, commit: (call: Call) => Promise<unknown>): Promise<boolean> {
    function explain(error: unknown): false {
      const isStale = error instanceof Refused && error.body.reason?.code === "object-version-stale";
      const known =
        error instanceof Gone ? "adminGone" : error instanceof Taken ? "adminTaken" : isStale && "adminStale";
      return refuse([{ message: known ? t(known) : wrong(error) }], options);
    }
    return write.run(async (call) => {
      if (!(await commit(call).catch(explain))) throw new Cancelled();
      await Promise.all([refreshed(), loadBranding(api)]);
      void message.success({ key: "saved", content: t("saved") });
    });
  }

  /** The node checks the result, in which a removed object is simply missing. People need to know what still uses it. */
  async function withUses(faults: Fault[], changes: Http.ObjectChange[]): Promise<Fault[]> {
    const removals = changes.filter(({ action }) => action === "archive");
    const stillUses = ({ kind, id }: Http.ObjectChange): string => t("adminStillUsed", { name: shown.title(kind, id) });
    const [first] = removals;
    // A removal takes the other kinds off most of their users.
    if (first && changes.length === 1 && !["agent", "queue", "team"].includes(first.kind)) {
      const { items } = await api.call("GET /configuration/objects/{kind}/{id}/uses", { path: first });
      const others = items.filter(({ kind, id }) => kind !== first.kind || id !== first.id);
      if (others.length > 0) return others.map((use) => ({ ...use, message: stillUses(first) }));
    }
    return faults.map((fault) => {
      const named = Object.values(fault.reason?.params ?? {});
      const used = removals.find(
        ({ kind, id }) => fault.kind && (fault.kind !== kind || fault.id !== id) && named.includes(id),
      );
      return used ? { ...fault, reason: null, message: stillUses(used) } : fault;
    });
  }

  const save: Saving["save"] = (plan, options = {}) =>
    run(options, async (call) => {
      const { changes, overwrites } = await plan(
        new Catalog((await call("GET /configuration/objects", {})).kinds),
        call,
      );
      const notes = overwrites?.keys.map((key) =>
        t("adminOverwrites", { what: wordOf(language, overwrites.kind, key) }),
      );
      const preview = await call("POST /configuration/preview", { json: { changes } }, SLOW);
      if (preview.faults.length > 0) return refuse(await withUses(preview.faults, changes), options);
      return (
        (await isAccepted(preview, options, notes)) && call("POST /configuration/changes", { json: { changes } }, SLOW)
      );
    });

  return {
    isSaving: write.isBusy,
    save,
    restore: (kind, id, keys) =>
      save(async (now, call) => {
        const { items } = await call("GET /configuration/objects/{kind}/{id}/saves", {
          path: { kind, id },
          query: { limit: 1 },
        });
        return restoring(now, kind, id, keys, items[0]?.left ?? []);
      }),
    replace: (held, draft, note, options) =>
      run(options, async (call) => {
        const preview = draft
          ? await call("POST /configuration/preview", { json: { draft } }, SLOW)
          : { faults: [], consequences: [] };
        const parsed = draft ? await call("POST /configuration/draft", { json: { draft, edits: [] } }, SLOW) : held;
        return (
          (await isAccepted(preview, options, summary(language, shown, held, parsed))) &&
          call("PUT /configuration", { json: { over: held.revision, draft, note } }, SLOW)
        );
      }),
  };
}

/** Sets keys of the centre's settings. Null removes one. */
export function useSaveCentre(): (keys: Entry) => Promise<boolean> {
  const { save } = useSave();
  return (keys) => save((catalog) => ({ changes: [setting(catalog, "centre", WHOLE, keys)] }));
}
