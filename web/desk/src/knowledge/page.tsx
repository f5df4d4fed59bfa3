// Knowledge: the trees, the list, and the article beside them. #/knowledge/12 is the address of an article.

import { Button, Select, Spin, Upload } from "antd";
import { useEffect, useRef, useState } from "react";
import { useNavigate } from "react-router";
import type { Http } from "tandem-client";

import { useFilters, usePathParts, type Filters } from "../address";
import { useDesk, useText } from "../context";
import { wrong } from "../desk";
import { Wrong } from "../orders/parts";
import { Head, Sheet, Vacant } from "../parts";
import { useRead } from "../read";
import { roleIn } from "../rights";
import { TabBar } from "../tab-bar";
import { Article } from "./article";
import { show, useSearch, withFilters } from "./asking";
import { DocumentWarnings, type WarnedFile } from "./document-warnings";
import { Editor, NewArticle, readDocument } from "./editor";
import { Libraries } from "./libraries";
import { Finder } from "./parts";
import { Tree, type Shelf } from "./tree";
import { Feedback, Figures, Phrasings } from "./usage";
import { KINDS, languageName, optionsOf, TRAYS } from "./words";

const ROWS = 50;

type List = Shelf & { tray?: Http.ArticleTray | undefined; tag?: string | undefined; after?: number | undefined };

/** The list that an address asks for. */
function listIn({ list = "", library, folder, kind = "", language, tag, after }: Filters): List {
  const tray = list !== "published" && Object.hasOwn(TRAYS, list) ? (list as Http.ArticleTray) : undefined;
  return { tray, library: Number(library) || undefined, folder, kind: Object.hasOwn(KINDS, kind) ? (kind as Http.ArticleKind) : undefined, language, tag, after: Number(after) || undefined };
}

/** Each file becomes a draft. One that cannot be read is named, and the others go on. */
function useImport(place: Http.ArticlePlace) {
  const { api } = useDesk();
  const [state, setState] = useState({ left: 0, errors: "", drafts: [] as ({ number: number } & WarnedFile)[] });
  async function take(files: File[]) {
    let errors = "";
    let drafts: typeof state.drafts = [];
    for (const [done, file] of files.entries()) {
      setState({ left: files.length - done, errors, drafts });
      try {
        const { warnings, ...content } = await readDocument(api, file);
        const language = /\p{Script=Han}/u.test(content.body ?? "") ? "zh" : "en";
        const { number } = await api.call("POST /articles", { json: { place: { ...place, language }, content } });
        drafts = [...drafts, { number, file: file.name, warnings }];
        if (location.hash.startsWith("#/knowledge") && done === files.length - 1) show(`${number}/work`);
      } catch (error) {
        errors += `${file.name}: ${wrong(error)}\n`;
      }
    }
    setState({ left: 0, errors, drafts });
  }
  return { ...state, take };
}

export default function KnowledgePage() {
  const { person } = useDesk();
  const { t, language } = useText();
  const { answer: libraries, error } = useRead("GET /libraries", {});
  const [first = "", second] = usePathParts();
  const number = /^\d+$/.test(first) ? Number(first) : undefined;
  const [filters, filter] = useFilters();
  const navigate = useNavigate();
  const [list, typed] = [listIn(filters), filters["q"] ?? ""];
  const coming = useRef<{ number: number; question: string | null }>(undefined);
  useEffect(() => {
    // Links name a list or a tag in the path.
    if (first === "tag" || Object.hasOwn(TRAYS, first)) void navigate(`/knowledge?${new URLSearchParams(first === "tag" ? { tag: second ?? "" } : { list: first })}`, { replace: true });
    else if (second === "work" && !list.tray) void navigate(`/knowledge/${first}/work?list=mine${filters["view"] ? `&view=${encodeURIComponent(filters["view"])}` : ""}`, { replace: true });
  }, [first, second]);
  const found = useSearch(typed, { ...list, limit: ROWS });
  const usable = libraries?.filter(({ writes }) => writes || first === "share") ?? [];
  const library = (usable.find((of) => of.library.number === list.library) ?? usable[0])?.library.number ?? 1;
  const place: Http.ArticlePlace = { library, folder: list.folder ?? "", kind: first === "share" ? "experience" : (list.kind ?? "article"), language: list.language ?? language };
  const importing = useImport(place);
  if (!libraries) return error ? <Wrong error={error} /> : <Spin />;

  const [writes, leads] = [libraries.some((of) => of.writes), libraries.some((of) => of.looks_after)];
  const tabs = ([
    ["", "knowArticles", true], ["feedback", "knowFeedback", true], ["phrasings", "knowBot", libraries.some((of) => of.approves)], ["figures", "knowFigures", leads], ["libraries", "knowLibraries", roleIn(person, "knowledge") === "administrator"],
  ] as const).filter(([, , isShown]) => isShown);
  const tab = tabs.find(([path]) => path === first)?.[0] ?? "";
  const editor = first === "new" || first === "share" ? <NewArticle key={first} place={place} libraries={libraries} />
    : number && (second === "edit" || second === "translate") && <Editor key={first + second} number={number} translates={second === "translate"} libraries={libraries} />;
  function narrow(more: List): void {
    const { tray, library, ...rest } = { ...list, ...more };
    filter({ ...rest, list: tray, library: library?.toString(), after: undefined });
  }
  const languages = [...new Set(libraries.flatMap(({ folders }) => folders.map((of) => of.language)))];
  const { items, next } = found.page ?? {};
  const isWork = Boolean(list.tray) && list.tray !== "unread";
  function open(number: number) {
    coming.current = { number, question: (!list.tray && found.found()) || null };
    show(isWork ? `${number}/work` : number);
  }
  return (
    <>
      <Head title={t("knowledge")}>
        {!editor && libraries.length > 0 && <Button href={withFilters("share")}>{t("knowShare")}</Button>}
        {!editor && writes && (
          <>
            <Upload multiple showUploadList={false} disabled={importing.left > 0} beforeUpload={(file, all) => (file === all[0] && void importing.take(all), false)}>
              <Button loading={importing.left > 0}>{t("knowImportDocuments")}</Button>
            </Upload>
            <Button type={number || tab ? "default" : "primary"} href={withFilters("new")}>{t("knowNew")}</Button>
          </>
        )}
      </Head>
      <TabBar label={t("knowledge")} tabs={tabs.map(([value, title]) => ({ value, label: t(title) }))} value={tab} onChange={(path) => void navigate(`/knowledge/${path}`)} />
      {importing.drafts.length > 0 && (
        <p role="status" data-testid="imported">
          {t("knowImported", { count: importing.drafts.length })}
          {importing.drafts.map(({ number, file }, place) => <span key={number}>{place > 0 && ", "}<a href={`#/knowledge/${number}/work`}>{file}</a></span>)}
        </p>
      )}
      <DocumentWarnings files={importing.drafts} />
      <Wrong error={importing.errors} />
      {tab === "feedback" ? <Feedback /> : tab === "phrasings" ? <Phrasings /> : tab === "figures" ? <Figures /> : tab === "libraries" ? <Libraries libraries={libraries} /> : editor || (
        <div className={number ? "know know-beside" : "know"}>
          <Sheet><Tree libraries={libraries} shelf={list} choose={narrow} /></Sheet>
          <Sheet data-testid="articles">
            <Finder typed={typed} type={(q) => filter({ q, after: undefined }, { replace: true })} items={items} isCurrent={found.isCurrent} open={open} shown={number}>
              <div className="know-filters">
                <Select aria-label={t("state")} value={list.tray ?? "published"} onChange={(tray) => narrow({ tray: tray === "published" ? undefined : tray })} options={optionsOf(TRAYS, t).filter(({ value }) => leads || value !== "waiting")} />
                <Select allowClear aria-label={t("knowKind")} placeholder={t("knowKind")} value={list.kind} onChange={(kind) => narrow({ kind })} options={optionsOf(KINDS, t)} />
                {languages.length > 1 && <Select allowClear aria-label={t("knowLanguage")} placeholder={t("knowLanguage")} value={list.language} onChange={(language) => narrow({ language })} options={languages.map((value) => ({ value, label: languageName(value) }))} />}
                {list.tag && <Button aria-label={`${t("remove")} ${list.tag}`} onClick={() => narrow({ tag: undefined })}>{list.tag} ✕</Button>}
                {number && list.library && <Button aria-label={`${t("remove")} ${list.folder || t("knowLibrary")}`} onClick={() => narrow({ library: undefined, folder: undefined })}>{list.folder || t("knowLibrary")} ✕</Button>}
              </div>
              <Wrong error={found.error} />
            </Finder>
            {items?.length === 0 && !typed && <Vacant title={t("vacant")} hint={!list.tray && writes && t("knowEmptyHint")} />}
            <div className="row">
              {next && <Button onClick={() => filter({ after: next })}>{t("next")}</Button>}
              {list.after && <Button onClick={() => narrow({})}>{t("knowBack")}</Button>}
            </div>
          </Sheet>
          {number && <Article key={`${number} ${second}`} number={number} libraries={libraries} worksOn={second === "work"} coming={coming.current?.number === number ? { question: coming.current.question } : undefined} />}
        </div>
      )}
    </>
  );
}
