// The state of a form. What was typed survives a reload, is merged with a colleague's change, and is saved or asked about
// before any action that depends on it.

import { Alert, Button } from "antd";
import { type ReactElement, useEffect, useMemo, useRef, useSyncExternalStore } from "react";

import { useDesk, useText } from "./context";
import { type Draft, type Drafts, draftsOf } from "./drafts";
import { sentence } from "./errors";
import { refreshed } from "./freshness";
import { isSame, merge } from "./merge";
import type { Call } from "./routes";
import { useShown } from "./shown";
import { useWrite, type Writing } from "./write";

export type Save<T> = (value: T, call: Call) => Promise<unknown>;

export interface FormOptions<T> {
  /** Unique for the thing and the purpose, such as `order.7.rework`. */
  name: string;
  /** What the node has now, or the empty value of something new. */
  saved: T;
  /** A path below `/api/v1`. Every other write at or below it first asks about this form's unsaved changes. */
  about?: string | undefined;
  save?: Save<T>;
  /** See `Draft.outlivesTab`. */
  outlivesTab?: boolean;
}

export interface FormState<T> extends Pick<Writing, "isBusy" | "error" | "failure" | "clearError"> {
  value: T;
  set: (value: T | ((value: T) => T)) => void;
  change: (part: Partial<T>) => void;
  isDirty: boolean;
  discard: () => void;
  /** Saves with `save`, or with this other function, and then drops the draft. Resolves to whether that has succeeded. */
  submit: (save?: Save<T>) => Promise<boolean>;
  /** The paths that a colleague has changed too. `value` has this person's values there. */
  conflicts: string[];
  takeTheirs: () => void;
}

export function useDrafts(): Drafts {
  return draftsOf(useDesk().person.agent);
}

export function useForm<T>(options: FormOptions<T>): FormState<T> {
  const { name, saved, about, outlivesTab } = options;
  const drafts = useDrafts();
  const stored = (): Draft<T> | undefined => drafts.all.get()[name] as Draft<T> | undefined;
  const draft = useSyncExternalStore(drafts.all.listen, stored);
  const { run, ...writing } = useWrite({ isInline: true });
  // Handlers that were made before a save or an edit must see its result.
  const latest = useRef(options);
  latest.current = options;
  const savedNow = (): T => (latest.current.name === name ? latest.current.saved : saved);

  const { value, conflicts } = useMemo(() => merged(draft, saved), [draft, saved]);
  const isDirty = draft !== undefined && !isSame(value, saved);

  function set(to: T | ((value: T) => T)): void {
    const [theirs, before] = [savedNow(), stored()];
    const now = merged(before, theirs);
    const mine = typeof to === "function" ? (to as (value: T) => T)(now.value) : to;
    // An open conflict stays in sight, because the base keeps its old values wherever this person has changed something.
    const base = before && now.conflicts.length > 0 ? merge(before.mine, before.base, now.value).value : theirs;
    drafts.set(name, isSame(mine, theirs) ? undefined : { base, mine, about, outlivesTab, hash: location.hash });
  }

  function submit(other?: Save<T>): Promise<boolean> {
    const save = typeof other === "function" ? other : (latest.current.name === name ? latest.current : options).save;
    return run(async (call) => {
      const before = stored();
      const sent = merged(before, savedNow()).value;
      await save?.(sent, (route, input, more) => call(route, input, { ...more, form: name }));
      if (stored() === before) drafts.unstore(name);
      // The old value would show until the new one is read.
      if (about) await refreshed();
      const after = stored();
      if (after === undefined || after === before) return drafts.set(name, undefined);
      // Only what was typed during the save remains. The rest would fill the form of the next new thing, with this one's id.
      drafts.set(name, { ...after, base: savedNow(), mine: merge(sent, after.mine, savedNow()).value });
    });
  }

  useEffect(() => {
    if (!about || !options.save) return;
    drafts.savers.set(name, submit);
    return () => void drafts.savers.delete(name);
  });

  // A colleague, or a write whose answer was lost, has saved the same.
  const isRedundant = draft !== undefined && !isDirty && saved !== undefined;
  useEffect(() => {
    if (isRedundant) drafts.set(name, undefined);
  }, [isRedundant, drafts, name]);

  return {
    ...writing,
    value,
    conflicts,
    isDirty,
    set,
    submit,
    change: (part) => set((now) => ({ ...now, ...part })),
    discard() {
      drafts.set(name, undefined);
      writing.clearError();
    },
    takeTheirs() {
      const mine = draft ? merge(draft.base, draft.mine, saved, "theirs").value : saved;
      drafts.set(name, draft && { ...draft, base: saved, mine });
    },
  };
}

/** While the saved value is still loading, the draft stands as it is. */
function merged<T>(draft: Draft<T> | undefined, saved: T): { value: T; conflicts: string[] } {
  if (!draft) return { value: saved, conflicts: [] };
  return saved === undefined ? { value: draft.mine, conflicts: [] } : merge(draft.base, draft.mine, saved);
}

/** Says why a form was not saved, and whether a colleague has changed the same values. */
export function FormNotice<T>({ form }: { form: FormState<T> }): ReactElement {
  const { t } = useText();
  const isFull = useShown(useDrafts().isFull);
  const takeTheirs = (
    <Button size="small" onClick={form.takeTheirs}>
      {t("formTakeTheirs")}
    </Button>
  );
  return (
    <>
      {form.conflicts.length > 0 && <Alert type="warning" showIcon title={t("formConflict")} action={takeTheirs} />}
      {isFull && form.isDirty && <Alert type="warning" showIcon title={t("formNotStored")} />}
      {form.error && <Alert type="error" showIcon title={sentence(form.error)} />}
    </>
  );
}

/** The end of a long form, which stays on the screen. */
export function SaveBar<T>({ form }: { form: FormState<T> }): ReactElement {
  const { t } = useText();
  return (
    <div className="row inbox-save">
      <Button type="primary" disabled={!form.isDirty} loading={form.isBusy} onClick={() => form.submit()}>
        {t("keep")}
      </Button>
      <Button disabled={!form.isDirty} onClick={form.discard}>
        {t("throwAway")}
      </Button>
      {form.isDirty && <span className="soft">{t("inboxSettingsUnsaved")}</span>}
      <FormNotice form={form} />
    </div>
  );
}
