// Writing an article: its text, files and settings. What is typed is kept until it is saved or thrown away.
//
// The lock is renewed for as long as this is open. If somebody else has changed the same field meanwhile, saving
// is stopped once, and shows what they have written.

import { App, AutoComplete, Button, Input, Select, Spin } from "antd";
import { useEffect, useRef, useState } from "react";
import type { Http } from "tandem-client";

import { rememberPath } from "../address";
import type { Api } from "../api";
import { useDesk, useText } from "../context";
import { FormNotice, useForm } from "../form";
import { Field, Moment } from "../learning/parts";
import { Form, Pick, UPLOAD_WITHIN_MS, Wrong } from "../orders/parts";
import { Sheet } from "../parts";
import type { Call } from "../routes";
import { useWrite } from "../write";
import { isOvertaken, show, useArticle } from "./asking";
import { BodyField, type BodyHandle } from "./body";
import { DocumentWarnings, type WarnedFile } from "./document-warnings";
import { Difference } from "./history";
import { KINDS, languageName, libraryName, optionsOf } from "./words";

const RENEWS_EVERY_MS = 25_000;
const FILE_BYTES_MAX = 25 << 20;

export const readDocument = (api: Api, file: File) =>
  api.call("POST /knowledge/documents", { query: { name: file.name, warnings: true }, body: file }, { timeoutMs: UPLOAD_WITHIN_MS });

export function Place({ place, libraries, change }: { place: Http.ArticlePlace; libraries: Http.LibraryView[]; change: (place: Http.ArticlePlace) => void }) {
  const { t } = useText();
  const usable = libraries.filter((of) => of.writes || of.publishes || place.kind === "experience");
  const its = libraries.find(({ library }) => library.number === place.library);
  const kinds = optionsOf(KINDS, t).filter(({ value }) => its?.writes || its?.publishes || value === "experience");
  const named = ({ library }: Http.LibraryView) => libraryName(library, t) + (library.public ? ` · ${t("knowForCustomers")}` : "");
  return (
    <div className="order-fields">
      <Field label={t("knowLibrary")}><Select value={place.library} onChange={(library) => change({ ...place, library })} options={usable.map((of) => ({ value: of.library.number, label: named(of) }))} /></Field>
      <Field label={t("knowFolder")}>
        <AutoComplete value={place.folder} placeholder={t("knowFolderHint")} showSearch={{ filterOption: true }} onChange={(folder) => change({ ...place, folder })} options={[...new Set(its?.folders.map(({ folder }) => folder))].filter(Boolean).map((value) => ({ value }))} />
      </Field>
      <Field label={t("knowKind")}><Select value={place.kind} onChange={(kind) => change({ ...place, kind })} options={kinds} /></Field>
      <Field label={t("knowLanguage")}>
        <Select value={place.language} onChange={(language) => change({ ...place, language })} options={[...new Set(["zh", "en", place.language, "zh-hant", "ja", "ko", "ru", "de", "fr", "es", "pt", "ar"])].map((value) => ({ value, label: languageName(value) }))} />
      </Field>
    </div>
  );
}

/** Holds the lock while the editor is open; says why not, if not. */
function useLock(number: number | undefined): unknown {
  const { api } = useDesk();
  const [refusal, setRefusal] = useState<unknown>();
  useEffect(() => {
    if (!number) return;
    const says = (verb: Http.ArticleVerb) => api.call("POST /articles/{article}", { path: { article: number }, json: { verb } }, { isQuiet: true });
    const lock = () => says("lock").then(() => setRefusal(undefined), setRefusal);
    let last = lock();
    const timer = setInterval(() => (last = lock()), RENEWS_EVERY_MS);
    return () => (clearInterval(timer), void last.then(() => says("unlock")).catch(() => undefined));
  }, [api, number]);
  return refusal;
}

function Writing({ name, begun, article, libraries }: { name: string; begun: Http.ArticleDraft; article?: Http.Article | undefined; libraries: Http.LibraryView[] }) {
  const { api } = useDesk();
  const { t } = useText();
  const { modal } = App.useApp();
  const number = article?.number;
  const store = (json: Http.ArticleDraft, call: Call) => !article ? call("POST /articles", { json })
    : call("POST /articles/{article}", { path: { article: article.number }, json: { verb: "save", version: article.version, content: json.content } }).catch((error: unknown) => {
      throw isOvertaken(error) ? new Error(t("knowChanged")) : error;
    });
  const form = useForm({ name: `article.${name}`, saved: begun, about: article && `/articles/${number}`, save: store });
  const { value: draft, value: { content, content: { body = "", files = [] } } } = form;
  // Uploads end later, while people go on typing.
  const latest = useRef(content);
  latest.current = content;
  const set = (more: Partial<Http.ArticleContent>) => form.change({ content: (latest.current = { ...latest.current, ...more }) });
  const [box, uploaded] = [useRef<BodyHandle>(null), useRef(new Map<string, Blob>())];
  const [uploading, refusal] = [useWrite({ isInline: true }), useLock(number)];
  const [warned, setWarned] = useState<WarnedFile[]>([]);
  const hasConflict = form.conflicts.length > 0;

  /** The first Chinese character of a new title says the language, unless somebody has chosen one. */
  function entitle(title: string) {
    const isChinese = (text = "") => /\p{Script=Han}/u.test(text);
    const follows = !number && draft.place?.language === begun.place?.language && isChinese(title) && !isChinese(content.title);
    if (follows && !draft.translates) form.change({ place: { ...draft.place, language: "zh" } });
    set({ title });
  }
  function checkSize(file: File): void {
    if (file.size > FILE_BYTES_MAX) throw new Error(t("orderTooLarge", { name: file.name }));
  }
  async function upload(file: File): Promise<Http.StoredFile> {
    checkSize(file);
    const stored = await api.call("POST /files", { body: file }, { timeoutMs: UPLOAD_WITHIN_MS });
    uploaded.current.set(stored.hash, file);
    set({ files: [...(latest.current.files ?? []).filter((of) => of.hash !== stored.hash), { hash: stored.hash, name: file.name }] });
    return stored;
  }
  const attach = (chosen: File[]) => uploading.run(async () => {
    for (const file of chosen) {
      const { hash, media_type } = await upload(file);
      if (media_type.startsWith("image/")) box.current?.insert(`![${file.name.replace(/[[\]\\]/g, "")}](file:${hash})`);
    }
  });
  const read = (file: File) => uploading.run(async () => {
    checkSize(file);
    const { title = "", body = "", files = [], warnings } = await readDocument(api, file);
    setWarned((before) => [...before.filter((of) => of.file !== file.name), { file: file.name, warnings }]);
    set({ title: latest.current.title || title, files: [...(latest.current.files ?? []), ...files] });
    box.current?.insert(body);
  });
  async function save(handsIn: boolean) {
    const isStillHere = rememberPath();
    let saved: Http.KnowledgeResult | undefined;
    await form.submit(async (json, call) => {
      saved = await store(json, call);
      // It is saved: if this fails, its page has the button.
      if (handsIn) await call("POST /articles/{article}", { path: { article: saved.number }, json: { verb: "submit", version: saved.version } }).catch(() => undefined);
    });
    if (saved && isStillHere()) show(`${saved.number}/work`);
  }
  function cancel() {
    const leave = () => (form.discard(), void show(number && `${number}/work`));
    if (form.isDirty) modal.confirm({ title: t("knowThrowAway"), okText: t("knowDiscard"), cancelText: t("knowGoOn"), okButtonProps: { danger: true }, onOk: leave });
    else leave();
  }
  const list = (key: "tags" | "keywords") => <Select mode="tags" open={false} suffixIcon={null} tokenSeparators={[",", "，", "、", ";", "；"]} value={content[key]} onChange={(values) => set({ [key]: values })} />;
  return (
    <Form send={() => hasConflict || save(false)}>
      <Wrong error={refusal} />
      {hasConflict && !form.isBusy && (
        <div role="alert" className="stack know-warning">
          {t("knowOvertaken")}
          <Difference before={begun.content} after={content} />
          <div className="row"><Button onClick={() => (form.discard(), form.set(draft))}>{t("knowKeepMine")}</Button><Button onClick={form.takeTheirs}>{t("formTakeTheirs")}</Button></div>
        </div>
      )}
      <Field label={t("knowTitle")}><Input size="large" autoFocus required maxLength={200} value={content.title} onChange={(event) => entitle(event.target.value)} /></Field>
      {!number && <Place place={draft.place ?? {}} libraries={libraries} change={(place) => form.change({ place })} />}
      <BodyField
        ref={box} value={body} onChange={(body) => set({ body })} upload={upload} attach={attach}
        isAttached={(hash) => latest.current.files?.some((of) => of.hash === hash) ?? false}
        files={async (hash) => uploaded.current.get(hash) ?? api.download("GET /articles/{article}/files/{hash}", { path: { article: number ?? draft.translates ?? 0, hash } })}
      />
      <div className="row" aria-busy={uploading.isBusy}>
        <Pick label={t("knowAttach")} isBusy={uploading.isBusy} take={(file) => attach([file])} />
        <Pick label={t("knowInsertDocument")} isBusy={uploading.isBusy} take={read} />
        {files.map(({ hash, name }) => <Button key={hash} size="small" type="text" aria-label={`${t("remove")} ${name}`} onClick={() => set({ files: files.filter((of) => of.hash !== hash) })}>{name} ✕</Button>)}
        <Wrong error={uploading.error} />
      </div>
      <DocumentWarnings files={warned} />
      <div className="order-fields know-dates">
        <Field label={t("knowTags")}>{list("tags")}</Field>
        <Field label={t("knowKeywords")}>{list("keywords")}</Field>
        <Moment label={t("knowFrom")} at={content.from} change={(from) => set({ from })} />
        <Moment label={t("knowUntil")} at={content.until} change={(until) => set({ until })} />
      </div>
      <Field label={t("knowPhrasingsHint")}><Input.TextArea autoSize={{ minRows: 2, maxRows: 10 }} value={content.phrasings?.join("\n")} onChange={(event) => set({ phrasings: event.target.value.split("\n") })} /></Field>
      <div className="row know-save">
        <Button type="primary" htmlType="submit" loading={form.isBusy} disabled={hasConflict}>{t("knowSave")}</Button>
        <Button disabled={form.isBusy || uploading.isBusy || hasConflict || !content.title} onClick={() => save(true)}>{t("knowSaveAndSubmit")}</Button>
        <Button onClick={cancel}>{t("cancel")}</Button>
        <FormNotice form={{ ...form, conflicts: [] }} />
      </div>
    </Form>
  );
}

export function NewArticle({ place, libraries }: { place: Http.ArticlePlace; libraries: Http.LibraryView[] }) {
  const { t } = useText();
  const isShared = place.kind === "experience";
  return <Sheet data-testid="editor" title={t(isShared ? "knowShare" : "knowNew")}><Writing name={isShared ? "shared" : "new"} begun={{ place, content: {} }} libraries={libraries} /></Sheet>;
}

/** Changes an article, or begins its translation. */
export function Editor({ number, translates, libraries }: { number: number; translates: boolean; libraries: Http.LibraryView[] }) {
  const { t } = useText();
  const { answer, error } = useArticle(number, "working");
  // Stays while a newer one is on its way, or the editor would begin anew.
  const last = useRef(answer);
  const detail = (last.current = answer ?? last.current);
  if (!detail) return error ? <Wrong error={error} /> : <Spin />;
  const { article, article: { place }, content } = detail;
  const begun = translates ? { place: { ...place, language: place.language === "zh" ? "en" : "zh" }, content, translates: number } : { content };
  return (
    <Sheet data-testid="editor" title={t(translates ? "knowTranslate" : "knowEdit")}>
      <Writing name={`${number}.${translates ? "translate" : "edit"}`} begun={begun} article={translates ? undefined : article} libraries={libraries} />
    </Sheet>
  );
}
