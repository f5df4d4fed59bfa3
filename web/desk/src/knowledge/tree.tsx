// The libraries with their trees. A folder is there for as long as something is published in it, and opens when it is chosen.

import { Button, Input } from "antd";
import { useState } from "react";
import type { Http } from "tandem-client";

import { useText } from "../context";
import { Form, Wrong } from "../orders/parts";
import { useWrite } from "../write";
import { libraryName } from "./words";

export interface Shelf {
  library?: number | undefined;
  folder?: string | undefined;
  kind?: Http.ArticleKind | undefined;
  language?: string | undefined;
}

const isWithin = (folder: string, above: string) => !above || folder === above || folder.startsWith(`${above}/`);

function Rename({ library, from, done }: { library: number; from: string; done: (folder: string) => void }) {
  const { t } = useText();
  const [to, setTo] = useState(from);
  const { isBusy, error, run } = useWrite({ isInline: true });
  return (
    <details className="small">
      <summary>{t("knowRename")}</summary>
      <Form send={() => run((call) => call("POST /knowledge/moves", { json: { library, from, to } }).then(() => done(to.split("/").map((of) => of.trim()).filter(Boolean).join("/"))))}>
        <Input aria-label={t("knowFolder")} value={to} onChange={(event) => setTo(event.target.value)} />
        <Wrong error={error} />
        <Button htmlType="submit" loading={isBusy}>{t("save")}</Button>
      </Form>
    </details>
  );
}

export function Tree({ libraries, shelf, choose }: { libraries: Http.LibraryView[]; shelf: Shelf; choose: (shelf: Shelf) => void }) {
  const { t, language } = useText();
  function branch(of: Http.LibraryView, folder: string, name: string) {
    const library = of.library.number;
    const within = of.folders.filter((one) => isWithin(one.folder, folder) && (shelf.kind ?? one.kind) === one.kind && (shelf.language ?? one.language) === one.language);
    const depth = folder ? folder.split("/").length : 0;
    const below = [...new Set(within.map((one) => one.folder.split("/")[depth] ?? ""))].filter(Boolean).sort((one, other) => one.localeCompare(other, language, { numeric: true }));
    const isOpen = !folder || (shelf.library === library && isWithin(shelf.folder ?? "", folder));
    return (
      <li key={`${library} ${folder}`}>
        <button type="button" aria-current={shelf.library === library && (shelf.folder ?? "") === folder} onClick={() => choose({ ...shelf, library, folder })}>
          <span>{name}{below.length > 0 && !isOpen && " ›"}</span><span className="number small">{within.reduce((sum, one) => sum + one.articles, 0)}</span>
        </button>
        {isOpen && below.length > 0 && <ul>{below.map((name) => branch(of, folder ? `${folder}/${name}` : name, name))}</ul>}
      </li>
    );
  }
  const mayRename = libraries.some((of) => of.publishes && of.library.number === shelf.library);
  return (
    <>
      <ul className="know-tree" aria-label={t("knowLibraries")}>
        <li><button type="button" aria-current={!shelf.library} onClick={() => choose({ ...shelf, library: undefined, folder: undefined })}>{t("knowAllLibraries")}</button></li>
        {libraries.map((of) => branch(of, "", libraryName(of.library, t)))}
      </ul>
      {mayRename && shelf.folder && <Rename key={shelf.folder} library={shelf.library!} from={shelf.folder} done={(folder) => choose({ ...shelf, folder })} />}
    </>
  );
}
