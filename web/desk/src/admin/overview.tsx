// Where the Admin area begins: the checklist, unsaved work, and all pages.

import { Alert } from "antd";
import type { ReactElement } from "react";
import { Navigate } from "react-router";

import { useBranding } from "../branding";
import { useText } from "../context";
import { useDrafts } from "../form";
import { Head, Hint, Sheet } from "../parts";
import { useShown } from "../shown";
import { Checklist } from "./checklist";
import { CONTENTS, type Group, PAGES, pagesIn } from "./contents";
import { help } from "./help";
import { useCatalog, WHOLE } from "./objects";
import { ConfigurationWarnings } from "./warnings";
import { word } from "./words";

export function Overview(): ReactElement {
  const { t, language } = useText();
  const catalog = useCatalog();
  const hidden = useBranding().hidden_modules;
  const unsaved = Object.keys(useShown(useDrafts().all)).flatMap((path) => {
    const [kind = "", id = WHOLE] = /^admin\.(.*)/.exec(path)?.[1]?.split("/") ?? [];
    const name = id !== WHOLE && catalog.stored(kind, id) ? t("colon") + catalog.title(kind, id) : "";
    return PAGES.includes(kind) ? (
      <a key={path} href={`#/admin/${kind}/${encodeURIComponent(id)}`}>
        {word(language, `section:${kind}`) + name}
      </a>
    ) : (
      []
    );
  });
  if (catalog.centre["setting_up"] && !catalog.centre["name"]) return <Navigate replace to="/admin/welcome" />;
  return (
    <>
      <Head title={t("adminArea")}>
        <Hint>{t("adminSearchHint")}</Hint>
      </Head>
      <div className="stack">
        {unsaved.length > 0 && (
          <Alert
            type="warning"
            showIcon
            title={
              <span className="row">
                {t("adminUnsaved")}
                {t("colon")}
                {unsaved}
              </span>
            }
          />
        )}
        <div className="admin-object">
          <div className="stack">
            <Checklist />
            <ConfigurationWarnings />
          </div>
          <Sheet>
            <div className="stack">
              {CONTENTS.map((group) => (
                <div key={group.path}>
                  <h2>{word(language, `section:${group.path}`)}</h2>
                  <div className="admin-pages">
                    {pagesIn(group, hidden).map((page) => (
                      <a key={page} href={`#/admin/${page}`}>
                        {word(language, `section:${page}`)}
                      </a>
                    ))}
                  </div>
                </div>
              ))}
            </div>
          </Sheet>
        </div>
      </div>
    </>
  );
}

export function GroupPage({ group }: { group: Group }): ReactElement {
  const { language } = useText();
  return (
    <>
      <Head title={word(language, `section:${group.path}`)} />
      <div className="admin-cards">
        {pagesIn(group, useBranding().hidden_modules).map((page) => (
          <a key={page} className="sheet" href={`#/admin/${page}`}>
            <h2>{word(language, `section:${page}`)}</h2>
            <span className="soft">{help(language, `section:${page}`).split(/(?<=。)|(?<=\.) /)[0]}</span>
          </a>
        ))}
      </div>
    </>
  );
}
