// One entry as a form of its own. What is typed is in the draft at once: there is nothing to lose by leaving.

import { Button, Popconfirm } from "antd";
import { useEffect, useLayoutEffect, useMemo, useRef, useState } from "react";
import { useNavigate } from "react-router";

import { useText } from "../context";
import { errorText, sentence } from "../errors";
import { Sheet } from "../parts";
import { useDraft } from "./bar";
import { fieldFault } from "./channel-faults";
import type { Draft, Entry, Fault } from "./drafts";
import { called, listOf, nameKey, placeOf } from "./entries";
import { Fields, type Schema } from "./field";
import { fresh, idOf, taken } from "./fresh";
import { help } from "./help";
import { idForLogin, idsOf, loginOf, PERMANENT, withLogin, withSafeScope } from "./identity";
import { NEEDED, TOGETHER } from "./layout";
import { Own } from "./special";
import { EntryStatus, Statuses } from "./status";
import { faultsOf, unfilledFaults } from "./unfilled";
import { word, wordOf } from "./words";

interface Props {
  section: string;
  schema: Schema;
  draft: Draft;
  /** Its number. */
  at: number;
  /** It is not in the draft yet. */
  isNew: boolean;
  /** Gets the errors that the page should not show yet. */
  onUnfilled: (faults: Fault[]) => void;
  /** Where whoever is done goes on. */
  home: string;
}

export function EntryPage({ section, schema, draft, at, isNew, home, onUnfilled }: Props) {
  const { t, language } = useText();
  const { drafts, tries } = useDraft();
  const navigate = useNavigate();
  const before = useRef<Entry | undefined>(isNew ? undefined : listOf(draft.entries, section)[at]).current;
  const [entry, setEntry] = useState<Entry>(() => before ?? fresh(draft, section));
  const latest = useRef(entry);
  /** A new entry's id follows its name until somebody goes on to another field. */
  const follows = useRef(isNew && entry["id"] === undefined);
  const [isTried, setTried] = useState(() => faultsOf(draft, section, at).length > 0);
  const [undone, setUndone] = useState(0);
  const name = nameKey(section);
  const isPermanent = before !== undefined && PERMANENT.includes(section) && idsOf(draft.heldEntries, section).includes(String(before[name]));

  // Whoever names it names it by its new name, once that is written.
  useEffect(() => () => {
    const [was, is] = [before?.[name], latest.current[name]];
    if (was === undefined || !is || was === is) return;
    void tries(drafts.rename(section, String(was), String(is)));
  }, []);

  function put(next: Entry) {
    latest.current = next;
    setEntry(next);
    drafts.type({ key: section, entry: at, value: next });
    // From now on it is one of the draft's: a reload finds it there.
    if (isNew) void navigate(`/configuration/${section}/${at}`, { replace: true });
  }
  function change(next: Entry) {
    const isName = next["name"] !== latest.current["name"];
    if (follows.current && isName) return put({ ...next, ...idOf(draft, section, next) });
    if (next["id"] !== undefined) follows.current = false;
    put(next);
  }
  function changePerson(typed: Entry): void {
    const next = withSafeScope(latest.current, typed);
    const login = String(next["login"] ?? "");
    const keepsId = isPermanent || login === loginOf(latest.current);
    change(withLogin(keepsId ? next : { ...next, id: idForLogin(login, taken(draft, section, listOf(draft.entries, section)[at]?.["id"])) }, login));
  }
  /** Its name in the configuration, for others who are to name it now. */
  function named(): string {
    if (latest.current[name] === undefined) put({ ...latest.current, ...idOf(draft, section, latest.current) });
    follows.current = false;
    return String(latest.current[name] ?? "");
  }

  // Whoever adds something begins to write.
  const form = useRef<HTMLDivElement>(null);
  useEffect(() => {
    const first = isNew ? form.current?.querySelector<HTMLInputElement>("input") : undefined;
    first?.focus();
    first?.select();
  }, []);

  const lacking = (entry: Entry): string[] => (NEEDED[section] ?? schema.required ?? []).filter((key) => !(TOGETHER[key] ?? [key]).some((key) => entry[key] !== undefined && entry[key] !== ""));
  const needed = lacking(entry);
  const ofFields = section === "channel" ? draft.faults.flatMap((fault) => fieldFault(draft, fault) ?? []).filter((fault) => fault.entry === at) : [];
  const pathOf = ({ of, key }: { of: string; key: string }) => (of === section ? key : `${of}.${key}`);
  const missing = ofFields.filter(({ isMissing, of, key }) => isMissing && !(of === section ? entry : (entry[of] as Entry | undefined))?.[key]);
  // The node's errors lag behind the form, so they are judged by the entry that the node has seen.
  const lacksRequired = lacking(listOf(draft.entries, section)[at] ?? {}).length > 0;
  const unfilled = useMemo(() => (isTried ? [] : unfilledFaults(draft, section, at, lacksRequired)), [draft.faults, isTried]);
  useLayoutEffect(() => {
    onUnfilled(unfilled);
    return () => onUnfilled([]);
  }, [unfilled]);
  const faults = useMemo(() => {
    const all: Record<string, string[]> = isTried ? Object.fromEntries(needed.map((key) => [key, [t("isNeeded")]])) : {};
    for (const fault of ofFields) {
      // Empty fields of a new table are no errors before Done.
      if (fault.isMissing && !(missing.includes(fault) && (isTried || before?.[fault.table]))) continue;
      (all[pathOf(fault)] ??= []).push(fault.isMissing ? t("isNeeded") : sentence(fault.reason));
    }
    for (const { flow, line, ...error } of draft.faults.filter((fault) => !fieldFault(draft, fault) && !unfilled.includes(fault))) {
      const found = flow ? undefined : placeOf(draft.text, line);
      if (found?.section !== section || found.entry !== at || !found.key) continue;
      all[found.key] = [...(all[found.key] ?? []), sentence(errorText(language, error, (key) => wordOf(language, section, key)))];
    }
    return all;
  }, [draft.faults, isTried, needed.join(), missing.length, language]);

  const isThere = listOf(draft.entries, section)[at] !== undefined;
  function done() {
    setTried(true);
    if (needed.length > 0 || missing.length > 0) return;
    if (!isThere) put(entry);
    location.hash = `#/configuration${home && `/${home}`}`;
  }
  async function remove() {
    const isGone = drafts.rename(section, String(entry[name]), undefined).then(() => drafts.edit([{ key: section, entry: at, value: null }]));
    if (await tries(isGone)) location.hash = `#/configuration/${section}`;
  }

  const what = word(language, `one:${section}`);
  const title = called(section, entry) || t("addOne", { what });
  return (
    <Sheet title={title} data-testid="entry" extra={<>
      {before && JSON.stringify(before) !== JSON.stringify(entry) && <Button type="text" onClick={() => (put(before), setUndone(undone + 1))}>{t("undo")}</Button>}
      {isThere && (
        <Popconfirm title={`${t("remove")}: ${title}?`} okText={t("remove")} cancelText={t("cancel")} onConfirm={() => void remove()}>
          <Button danger type="text">{t("remove")}</Button>
        </Popconfirm>
      )}
      <Button type="primary" onClick={done}>{t("formDone")}</Button>
    </>}>
      <p className="soft">{help(language, `section:${section}`)}</p>
      <Statuses section={section}><div className="set-status"><EntryStatus section={section} entry={entry} draft={draft} /></div></Statuses>
      <div ref={form}><Own value={named}><Fields key={undone} of={section} schema={schema} value={section === "agent" ? { ...entry, login: loginOf(entry) } : entry} change={section === "agent" ? changePerson : change} fixed={isPermanent || section === "agent" ? name : ""} faults={faults} missing={missing.map(pathOf)} /></Own></div>
    </Sheet>
  );
}
