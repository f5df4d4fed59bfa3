// The form of one object, with where it is used and its history.

import { Alert, Button } from "antd";
import { type ReactElement, useEffect, useRef, useState } from "react";

import { useFilters, useNavigateIfShown } from "../address";
import { useText } from "../context";
import { UNCHANGED } from "../drafts";
import { FormNotice, useDrafts, useForm } from "../form";
import { Head, Mark, Sheet, Vacant } from "../parts";
import { byDay, bySpan, creating, editing, RENAMEABLE, removing, withMembers } from "./changes";
import { ConnectionTest } from "./connection-test";
import { titleOf } from "./describe";
import { nameKey } from "./entries";
import { faultLine, faultText, fieldOf } from "./faults";
import { Fields } from "./field";
import { completed, fresh, NAMED_BY } from "./fresh";
import { help } from "./help";
import { loginOf } from "./identity";
import { InviteButton } from "./invitations";
import { NEEDED, TOGETHER } from "./layout";
import { ObjectHistory } from "./object-history";
import { LISTS, SINGLES, useCatalog } from "./objects";
import { useSave } from "./save";
import { useSchema } from "./schema";
import { type MenuOption, SIMPLE_FLOWS } from "./simple-flows";
import type { Entry, Fault } from "./types";
import { Uses } from "./uses";
import { listIn } from "./values";
import { word } from "./words";

function isFilled(entry: Entry, field: string): boolean {
  if (field === "options") return listIn<MenuOption>(entry, field).some(({ to }) => to);
  if (field === "keep_days" && entry["+forever"]) return true;
  return (TOGETHER[field] ?? [field]).some((key) => (entry[key] ?? "") !== "");
}

/** Without an id, it adds one. */
export function ObjectPage({ kind, id }: { kind: string; id: string | undefined }): ReactElement {
  const { t, language } = useText();
  const [catalog, schema, navigate] = [useCatalog(), useSchema(kind), useNavigateIfShown()];
  const [{ from, field }] = useFilters();
  const { save, isSaving } = useSave();
  const [isNew, isSingle, isListed] = [id === undefined, SINGLES.includes(kind), LISTS.includes(kind)];
  const [first] = useState(() => fresh(catalog, kind, language));
  const [faults, setFaults] = useState<Fault[]>([]);
  const [resets, setResets] = useState(0);
  const sheet = useRef<HTMLDivElement>(null);

  const stored = id === undefined ? first : (catalog.value(kind, id) ?? (isSingle ? {} : undefined));
  const name = `admin.${kind}/${id ?? "new"}`;
  const base = useDrafts().all.get()[name]?.base as Entry | undefined;
  const current = stored && byDay(kind, withMembers(catalog, kind, id ?? "", stored));
  // Another entry may have taken this position in a list.
  const saved = (isListed && base) || current;
  // An invitation goes to the saved address.
  const about = kind === "agent" && id ? `/sign-in/accounts/${encodeURIComponent(id)}/link` : undefined;
  const form = useForm({ name, saved, about, outlivesTab: true });
  const before = bySpan(kind, base ?? saved ?? {});
  const isLost = ([key, value]: [string, unknown]): boolean => value === UNCHANGED && (isNew || !saved?.[key]);
  const after = Object.fromEntries(Object.entries(bySpan(kind, form.value ?? {})).filter((pair) => !isLost(pair)));
  const shown = kind === "agent" ? { ...after, login: loginOf(after) } : after;
  const ownId = id ?? String(after[nameKey(kind)] ?? "");
  const hasSecret = (entry: Entry): boolean =>
    Object.entries(entry).some(
      ([key, value]) => schema.properties?.[key]?.format === "password" && value !== UNCHANGED,
    );

  useEffect(() => {
    const row = field ? sheet.current?.querySelector(`[data-field="${CSS.escape(field)}"]`) : undefined;
    row?.closest("details")?.setAttribute("open", "");
    row?.scrollIntoView({ block: "center" });
    const input = (row ?? (isNew ? sheet.current : null))?.querySelector("input");
    input?.focus();
    input?.select();
  }, [field, isNew]);
  useEffect(() => {
    if (faults.length > 0) sheet.current?.querySelector("[role=alert]")?.scrollIntoView({ block: "center" });
  }, [faults]);

  function change(typed: Entry): void {
    const next = completed(catalog, kind, after, typed, isNew);
    // The browser does not store the password itself.
    form.set(byDay(kind, { ...next, "+typedSecret": hasSecret(next) || undefined }));
  }
  /** Some fields keep rows of their own, so they are drawn anew. */
  function reset(how = form.discard): void {
    how();
    setFaults([]);
    setResets(resets + 1);
  }
  async function submit(): Promise<void> {
    const needed = (NEEDED[kind] ?? schema.required ?? []).filter((key) => isNew || key !== NAMED_BY[kind]);
    const empty = needed.filter((key) => !isFilled(shown, key));
    if (empty.length > 0) return setFaults(empty.map((key) => ({ kind, key, message: t("isNeeded") })));
    const isSaved = await save(
      (now) => (id === undefined ? creating(now, kind, after) : editing(now, kind, id, before, after)),
      { onFaults: setFaults },
    );
    if (!isSaved) return;
    reset();
    // A newcomer's page stays open, because they still have to be invited.
    if (isNew && kind === "agent") navigate(catalog.link(kind, ownId).slice(1), { replace: true });
    else if (from === "checklist") navigate("/admin");
    else if (isNew || isListed || (RENAMEABLE.includes(kind) && after[nameKey(kind)] !== id))
      navigate(`/admin/${kind}`);
  }

  const section = word(language, `section:${kind}`);
  const title = isSingle
    ? section
    : isNew
      ? t("addOne", { what: word(language, `one:${kind}`) })
      : titleOf(language, catalog, kind, saved ?? before);
  const count = listIn(saved, "+crew").length + listIn(saved, "+members").length;
  const [removal, question] =
    kind === "agent"
      ? (["adminLeave", "adminLeaveAsk"] as const)
      : (["remove", count > 0 ? "adminRemoveMembersAsk" : "adminRemoveAsk"] as const);
  async function remove(): Promise<void> {
    if (
      !(await save((now) => removing(now, kind, ownId, before), {
        question: [t(question, { name: title, count }), t(removal)],
      }))
    )
      return;
    reset();
    navigate(`/admin/${kind}`);
  }

  if (!form.value)
    return (
      <Vacant title={t("adminMissing")}>
        <Button href="#/admin/archive">{t("objectArchive")}</Button>
      </Vacant>
    );

  const byField: Record<string, string[]> = {};
  const others = faults.filter((fault) => {
    const isOwn = fault.kind === kind && (isListed || !fault.id || [ownId, after[nameKey(kind)]].includes(fault.id));
    const key = isOwn && fieldOf(fault);
    const text = fault.reason?.code === "channel-setting-missing" ? t("isNeeded") : faultText(language, catalog, fault);
    if (key && !(text === t("isNeeded") && isFilled(shown, key))) byField[key] = [...(byField[key] ?? []), text];
    return !key;
  });
  const isFixed = !isListed && !isSingle && (kind in NAMED_BY || (!isNew && !RENAMEABLE.includes(kind)));
  return (
    <>
      {!isSingle && (
        <a className="small" href={`#/admin/${kind}`}>
          ‹ {section}
        </a>
      )}
      <div className="admin-head">
        <Head title={title}>
          {form.isDirty && <Mark tone="writes">{t("adminUnsaved")}</Mark>}
          {form.isDirty && (
            <Button type="text" onClick={() => reset()}>
              {t("discard")}
            </Button>
          )}
          {!isNew && !isSingle && (
            <Button danger type="text" onClick={remove}>
              {t(removal)}
            </Button>
          )}
          {!isNew && kind === "agent" && <InviteButton ids={[ownId]} />}
          {!isNew && kind === "number" && (
            <Button href={`#/admin/routing?number=${encodeURIComponent(ownId)}`}>
              {word(language, "section:routing")}
            </Button>
          )}
          {!isNew && SIMPLE_FLOWS.includes(kind) && (
            <Button href={`#/admin/flow/${ownId}`}>{t("openInDesigner")}</Button>
          )}
          <Button type="primary" disabled={!form.isDirty && !isNew} loading={isSaving} onClick={submit}>
            {t("keep")}
          </Button>
        </Head>
      </div>
      <div className="admin-object">
        <Sheet data-testid="entry">
          <div ref={sheet} className="stack" inert={isSaving}>
            <span className="soft">{help(language, `section:${kind}`)}</span>
            <FormNotice form={{ ...form, takeTheirs: () => reset(form.takeTheirs) }} />
            {!!after["+typedSecret"] && !hasSecret(after) && (
              <Alert type="warning" showIcon title={t("adminSecretLost")} />
            )}
            {[...new Set(others.map((fault) => faultLine(language, catalog, fault)))].map((line) => (
              <Alert key={line} type="error" showIcon title={line} />
            ))}
            <Fields
              key={`${resets} ${JSON.stringify(saved)}`}
              of={kind}
              schema={schema}
              value={shown}
              change={change}
              fixed={isFixed ? nameKey(kind) : ""}
              faults={byField}
            />
          </div>
        </Sheet>
        <div className="stack">
          <ConnectionTest kind={kind} id={ownId} before={isNew ? {} : before} after={after} onFaults={setFaults} />
          {!isNew && !isListed && !isSingle && <Uses kind={kind} id={ownId} />}
          {!isNew && !isListed && <ObjectHistory kind={kind} id={ownId} />}
        </div>
      </div>
    </>
  );
}
