// Writing an article: its text, files and settings. What is typed is kept until it is saved or thrown away.
//
// The lock is renewed for as long as this is open. A draft names the version at which it was begun, so who saves
// second is stopped once, and sees what the first has written.

import { App, AutoComplete, Button, Input, Select, Spin } from "antd";
import { useEffect, useRef, useState, type ReactNode } from "react";
import type { Http } from "tandem-client";

import type { Api } from "../api";
import { useDesk, useText } from "../context";
import { codeOf, useDraft, useWork } from "../orders/asking";
import { Form, Pick, UPLOAD_WITHIN_MS, Wrong } from "../orders/parts";
import { Sheet } from "../parts";
import { ARTICLES, changed, enters, KNOWLEDGE, queryOf, show, useKnown } from "./asking";
import { BodyField, type BodyHandle } from "./body";
import { DocumentWarnings, type WarnedFile } from "./document-warnings";
import { Difference } from "./history";
import { KINDS, languageName, libraryName, optionsOf } from "./words";

const RENEWS_EVERY_MS = 25_000;
const FILE_BYTES_MAX = 25 << 20;

type Draft = Http.ArticleDraft & { version?: number };

export const readDocument = (api: Api, file: File) =>
  api.ask<Http.ConvertedDocument>(`${KNOWLEDGE}/documents?${queryOf({ name: file.name, warnings: "true" })}`, { method: "POST", body: file, within: UPLOAD_WITHIN_MS });

function Field({ name, children }: { name: string; children: ReactNode }) {
  return <label className="order-field">{name}{children}</label>;
}

export function Place({ place, libraries, change }: { place: Http.ArticlePlace; libraries: Http.LibraryView[]; change: (place: Http.ArticlePlace) => void }) {
  const { t } = useText();
  const usable = libraries.filter((of) => of.writes || of.publishes || place.kind === "experience");
  const its = libraries.find(({ library }) => library.number === place.library);
  const kinds = optionsOf(KINDS, t).filter(({ value }) => its?.writes || its?.publishes || value === "experience");
  const named = ({ library }: Http.LibraryView) => libraryName(library, t) + (library.public ? ` · ${t("knowForCustomers")}` : "");
  return (
    <div className="order-fields">
      <Field name={t("knowLibrary")}><Select value={place.library} onChange={(library) => change({ ...place, library })} options={usable.map((of) => ({ value: of.library.number, label: named(of) }))} /></Field>
      <Field name={t("knowFolder")}>
        <AutoComplete value={place.folder} placeholder={t("knowFolderHint")} showSearch={{ filterOption: true }} onChange={(folder) => change({ ...place, folder })} options={[...new Set(its?.folders.map(({ folder }) => folder))].filter(Boolean).map((value) => ({ value }))} />
      </Field>
      <Field name={t("knowKind")}><Select value={place.kind} onChange={(kind) => change({ ...place, kind })} options={kinds} /></Field>
      <Field name={t("knowLanguage")}>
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
    const says = (verb: Http.ArticleVerb) => api.ask(`${ARTICLES}/${number}`, { method: "POST", json: { verb } });
    const lock = () => says("lock").then(() => setRefusal(undefined), setRefusal);
    let last = lock();
    const timer = setInterval(() => (last = lock()), RENEWS_EVERY_MS);
    return () => (clearInterval(timer), void last.then(() => says("unlock")).then(changed, () => undefined));
  }, [api, number]);
  return refusal;
}

function Writing({ name, begun, number, libraries }: { name: string; begun: Draft; number?: number | undefined; libraries: Http.LibraryView[] }) {
  const { api } = useDesk();
  const { t } = useText();
  const { modal } = App.useApp();
  const [kept, keep] = useDraft<Draft>(`article.${name}`);
  const draft = kept ?? begun;
  const { content, content: { body = "", files = [] } } = draft;
  // Uploads end later, while people go on typing.
  const latest = useRef(draft);
  latest.current = draft;
  const set = (more: Partial<Http.ArticleContent>) => keep((latest.current = { ...latest.current, content: { ...latest.current.content, ...more } }));
  const [box, uploaded] = [useRef<BodyHandle>(null), useRef(new Map<string, Blob>())];
  const [saving, uploading, refusal] = [useWork(), useWork(), useLock(number)];
  const [warned, setWarned] = useState<WarnedFile[]>([]);
  const isOvertaken = draft.version !== begun.version;

  /** The first Chinese character of a new title says the language, unless somebody has chosen one. */
  function entitle(title: string) {
    const isChinese = (text = "") => /\p{Script=Han}/u.test(text);
    const follows = !number && draft.place?.language === begun.place?.language && isChinese(title) && !isChinese(content.title);
    if (follows && !draft.translates) latest.current = { ...draft, place: { ...draft.place, language: "zh" } };
    set({ title });
  }
  function checkSize(file: File): void {
    if (file.size > FILE_BYTES_MAX) throw new Error(t("orderTooLarge", { name: file.name }));
  }
  async function upload(file: File): Promise<Http.StoredFile> {
    checkSize(file);
    const stored = await api.ask<Http.StoredFile>("/api/v1/files", { method: "POST", body: file, within: UPLOAD_WITHIN_MS });
    uploaded.current.set(stored.hash, file);
    set({ files: [...(latest.current.content.files ?? []).filter((of) => of.hash !== stored.hash), { hash: stored.hash, name: file.name }] });
    return stored;
  }
  const attach = (chosen: File[]) => uploading.does(async () => {
    for (const file of chosen) {
      const { hash, media_type } = await upload(file);
      if (media_type.startsWith("image/")) box.current?.insert(`![${file.name.replace(/[[\]\\]/g, "")}](file:${hash})`);
    }
  });
  const read = (file: File) => uploading.does(async () => {
    checkSize(file);
    const { title = "", body = "", files = [], warnings } = await readDocument(api, file);
    setWarned((before) => [...before.filter((of) => of.file !== file.name), { file: file.name, warnings }]);
    set({ title: latest.current.content.title || title, files: [...(latest.current.content.files ?? []), ...files] });
    box.current?.insert(body);
  });
  const save = (handsIn: boolean) => saving.does(async () => {
    const { place, translates, version } = draft;
    const saved = await (number ? enters(api, `${ARTICLES}/${number}`, { verb: "save", version, content }) : enters(api, ARTICLES, { place, content, translates })).catch((error: unknown) => {
      throw codeOf(error) === "conflict" && number && !refusal ? new Error(t("knowChanged")) : error;
    });
    keep(undefined);
    // It is saved: if this fails, its page has the button.
    if (handsIn) await enters(api, `${ARTICLES}/${saved.number}`, { verb: "submit", version: saved.version }).catch(() => undefined);
    show(`${saved.number}/work`);
  });
  function cancel() {
    const leave = () => (keep(undefined), void show(number && `${number}/work`));
    if (kept) modal.confirm({ title: t("knowThrowAway"), okText: t("knowDiscard"), cancelText: t("knowGoOn"), okButtonProps: { danger: true }, onOk: leave });
    else leave();
  }
  const list = (key: "tags" | "keywords") => <Select mode="tags" open={false} suffixIcon={null} tokenSeparators={[",", "，", "、", ";", "；"]} value={content[key]} onChange={(values) => set({ [key]: values })} />;
  const time = (key: "from" | "until") => {
    const at = content[key];
    const value = at ? new Date(at - new Date(at).getTimezoneOffset() * 60_000).toISOString().slice(0, 16) : "";
    return <Input type="datetime-local" max="9999-12-31T23:59" defaultValue={value} onChange={(event) => set({ [key]: new Date(event.target.value).getTime() || null })} />;
  };
  return (
    <Form send={() => save(false)}>
      <Wrong error={refusal} />
      {isOvertaken && !saving.isBusy && (
        <div role="alert" className="stack know-warning">
          {t("knowOvertaken")}
          <Difference before={begun.content} after={content} />
          <div><Button onClick={() => keep({ ...draft, version: begun.version ?? 0 })}>{t("knowKeepMine")}</Button></div>
        </div>
      )}
      <Field name={t("knowTitle")}><Input size="large" autoFocus required maxLength={200} value={content.title} onChange={(event) => entitle(event.target.value)} /></Field>
      {!number && <Place place={draft.place ?? {}} libraries={libraries} change={(place) => keep({ ...draft, place })} />}
      <BodyField
        ref={box} value={body} onChange={(body) => set({ body })} upload={upload} attach={attach}
        isAttached={(hash) => latest.current.content.files?.some((of) => of.hash === hash) ?? false}
        files={async (hash) => uploaded.current.get(hash) ?? api.file(`${ARTICLES}/${number ?? draft.translates ?? 0}/files/${hash}`)}
      />
      <div className="row" aria-busy={uploading.isBusy}>
        <Pick label={t("knowAttach")} isBusy={uploading.isBusy} take={(file) => attach([file])} />
        <Pick label={t("knowInsertDocument")} isBusy={uploading.isBusy} take={read} />
        {files.map(({ hash, name }) => <Button key={hash} size="small" type="text" aria-label={`${t("remove")} ${name}`} onClick={() => set({ files: files.filter((of) => of.hash !== hash) })}>{name} ✕</Button>)}
        <Wrong error={uploading.error} />
      </div>
      <DocumentWarnings files={warned} />
      <div className="order-fields know-dates">
        <Field name={t("knowTags")}>{list("tags")}</Field>
        <Field name={t("knowKeywords")}>{list("keywords")}</Field>
        <Field name={t("knowFrom")}>{time("from")}</Field>
        <Field name={t("knowUntil")}>{time("until")}</Field>
      </div>
      <Field name={t("knowPhrasingsHint")}><Input.TextArea autoSize={{ minRows: 2, maxRows: 10 }} value={content.phrasings?.join("\n")} onChange={(event) => set({ phrasings: event.target.value.split("\n") })} /></Field>
      <div className="row know-save">
        <Button type="primary" htmlType="submit" loading={saving.isBusy} disabled={isOvertaken}>{t("knowSave")}</Button>
        <Button disabled={saving.isBusy || uploading.isBusy || isOvertaken || !content.title} onClick={() => save(true)}>{t("knowSaveAndSubmit")}</Button>
        <Button onClick={cancel}>{t("cancel")}</Button>
        <Wrong error={saving.error} />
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
  const usual = useKnown<Http.ArticleDetail>(`${ARTICLES}/${number}`);
  const working = usual.answer?.article.working;
  const other = useKnown<Http.ArticleDetail>(working && working !== usual.answer?.revision.revision ? `${ARTICLES}/${number}?revision=${working}` : undefined);
  // Stays while a newer one is on its way, or the editor would begin anew.
  const last = useRef<Http.ArticleDetail>(undefined);
  const detail = (last.current = (working && working !== usual.answer?.revision.revision ? other : usual).answer ?? last.current);
  if (!detail) return usual.error ? <Wrong error={usual.error} /> : <Spin />;
  const { article: { place, version }, content } = detail;
  const begun = translates ? { place: { ...place, language: place.language === "zh" ? "en" : "zh" }, content, translates: number } : { content, version };
  return (
    <Sheet data-testid="editor" title={t(translates ? "knowTranslate" : "knowEdit")}>
      <Writing name={`${number}.${translates}`} begun={begun} number={translates ? undefined : number} libraries={libraries} />
    </Sheet>
  );
}
