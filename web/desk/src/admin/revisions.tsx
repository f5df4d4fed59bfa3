// Every saved change, and the way back to an earlier state of the whole configuration.

import { Button, Drawer, Table } from "antd";
import { type ReactElement, useState } from "react";
import type { Http } from "tandem-client";
import { useText } from "../context";
import { Wrong } from "../orders/parts";
import { Head, Sheet, Vacant, When } from "../parts";
import { usePagedRead, useRead } from "../read";
import { Comparison } from "./comparison";
import { useCatalog, WHOLE } from "./objects";
import { useSave } from "./save";
import type { Texts } from "./types";
import { word } from "./words";

const textsOf = ({ text, flows }: Partial<Texts>): Texts => ({ text: text ?? "", flows: flows ?? {} });

export default function Revisions(): ReactElement {
  const { t, language } = useText();
  const catalog = useCatalog();
  const { replace } = useSave();
  const [id, setId] = useState<number>();
  const { items, error, more } = usePagedRead("GET /configuration/revisions", {});
  const held = useRead("GET /configuration", {}).answer;
  const old = useRead(
    "GET /configuration/revisions/{id}",
    id ? { path: { id }, query: { keep_people: true } } : undefined,
  );
  const texts = old.answer && textsOf(old.answer);
  async function goBack(draft: Texts | null, ...question: [string, string]): Promise<void> {
    if (held && (await replace(held, draft, t("adminNoteRollBack"), { question }))) setId(undefined);
  }
  /** A node's note lists the changed objects by their ids. */
  function named(note: string): string {
    if (!note.startsWith("API: ")) return note;
    const names = [...note.matchAll(/(set|removed|restored) (\w+)[ /]([^\s,]+)/g)].map(
      ([, verb, kind = "", object = ""]) => {
        const parts = [
          word(language, `section:${catalog.formKind(kind, object)}`),
          object !== WHOLE && catalog.title(kind, object),
        ];
        return parts.filter(Boolean).join(t("colon")) + (verb === "removed" ? ` (${t("removed")})` : "");
      },
    );
    return names.join("; ") + (/and \d+ more/.test(note) ? " …" : "");
  }
  return (
    <>
      <Head title={word(language, "section:history")}>
        {!!held?.revision && (
          <Button danger type="text" onClick={() => goBack(null, t("withdrawAsk"), t("withdraw"))}>
            {t("withdraw")}
          </Button>
        )}
      </Head>
      <Sheet>
        <Wrong error={error} />
        <Table<Http.RevisionView>
          size="small"
          rowKey="revision"
          dataSource={items ?? []}
          pagination={false}
          scroll={{ x: 600 }}
          locale={{ emptyText: <Vacant title={t("adminNoHistory")} /> }}
          columns={[
            { title: t("time"), render: (_, { at }) => <When at={at} /> },
            { title: t("name"), render: (_, { by }) => catalog.title("agent", by) },
            { title: t("adminWhatChanged"), render: (_, row) => (row.is_of_files ? t("filesHold") : named(row.note)) },
            {
              title: t("action"),
              render: (_, row) =>
                !row.is_of_files && (
                  <Button size="small" onClick={() => setId(row.revision)}>
                    {t("compare")}
                  </Button>
                ),
            },
          ]}
        />
        {more && <Button onClick={more}>{t("showMore")}</Button>}
      </Sheet>
      <Drawer
        open={id !== undefined}
        size={900}
        title={t("compare")}
        onClose={() => setId(undefined)}
        extra={
          texts && (
            <Button onClick={() => goBack(texts, t("adminRollBackAsk"), t("objectRestore"))}>
              {t("objectRestore")}
            </Button>
          )
        }
      >
        <p className="soft">{t("restoreKeepsPeople")}</p>
        <Wrong error={old.error} />
        {texts && held && <Comparison held={held} draft={texts} />}
      </Drawer>
    </>
  );
}
