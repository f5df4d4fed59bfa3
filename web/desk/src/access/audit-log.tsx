// For administrators: who did what, and what was refused.

import { Button } from "antd";
import { type ReactElement, useMemo } from "react";
import type { Http } from "tandem-client";

import { useFilters } from "../address";
import { Catalog } from "../admin/objects";
import { useDesk, useText } from "../context";
import { errorText } from "../errors";
import { ExportButton } from "../export-button";
import { Wrong } from "../orders/parts";
import { Head, Hint, Mark, Sheet, Vacant } from "../parts";
import { usePagedRead, useRead } from "../read";
import { WideTable } from "../wide-table";
import { AuditFilters, queryOf } from "./audit-filters";
import { detailsOf, type Known } from "./details";
import { ACTIONS, AREAS, nameOf } from "./names";

/** Every write makes an entry, and a filtered page may take the node seconds. */
const LIVE = { throttleMs: 5_000 };
const HEADINGS = [
  "time",
  "auditPerson",
  "apiKey",
  "auditAddress",
  "auditArea",
  "action",
  "auditAbout",
  "auditRefused",
] as const;

/** A spreadsheet would run a cell that begins like a formula. */
const cell = (text: string): string => `"${text.replace(/^(?=\s*[=+@-])/, "'").replaceAll('"', '""')}"`;

/** The browser keeps blobs outside the page's memory, and on disk once they are large. */
const lines = (rows: string[][]): Blob => new Blob(rows.map((row) => `${row.map(cell).join()}\r\n`));

function personOf({ catalog }: Known, id: string): string {
  const name = catalog.title("agent", id);
  const hasNamesake = catalog.taken("agent").some((other) => other !== id && catalog.title("agent", other) === name);
  return hasNamesake ? `${name} (${id})` : name;
}

export default function AuditLogPage(): ReactElement {
  const { t, language } = useText();
  const { api } = useDesk();
  const query = queryOf(useFilters()[0]);
  const { items, error, isFetching, more } = usePagedRead("GET /audit-log", { query }, LIVE);
  const objects = useRead("GET /configuration/objects", {});
  const catalog = useMemo(() => new Catalog(objects.answer?.kinds ?? {}), [objects.answer]);
  const campaigns = useRead("GET /campaigns", { query: { limit: 1000 } }, { throttleMs: 60_000 }).answer?.items ?? [];
  const known = { language, catalog, campaigns };

  async function file(): Promise<Blob> {
    const [parts, people] = [[lines([HEADINGS.map((key) => t(key))])], new Map<string, string>()];
    for (let after: string | null | undefined, isFirst = true; isFirst || after; isFirst = false) {
      const page = await api.call("GET /audit-log", {
        query: { ...query, limit: 1000, after: after ?? null, export: isFirst },
      });
      const rows: string[][] = [];
      for (const entry of page.items) {
        const { at, key, address, area, action, refused, error } = entry;
        const id = entry.person ?? "";
        if (!people.has(id)) people.set(id, personOf(known, id));
        const what = [nameOf(AREAS, area, language), nameOf(ACTIONS, action, language), detailsOf(known, entry)];
        const why = error ? errorText(language, error) : refused ? t("auditRefused") : "";
        rows.push([new Date(at).toISOString(), people.get(id) ?? "", key ?? "", address ?? "", ...what, why]);
      }
      parts.push(lines(rows));
      after = page.next;
    }
    // The byte order mark tells spreadsheets that the file is UTF-8.
    return new Blob(["\ufeff", ...parts], { type: "text/csv" });
  }

  return (
    <>
      <Head title={t("auditLog")}>
        <ExportButton name="audit-log" formats={["csv"]} file={file} disabled={!objects.answer} />
      </Head>
      <Sheet>
        <div className="stack">
          <AuditFilters />
          <Wrong error={error ?? objects.error} />
          {items?.length === 0 && !more && <Vacant title={t("auditNone")} />}
          {!!items?.length && (objects.answer || objects.error) && <Entries items={items} known={known} />}
          {more && (
            <Button loading={isFetching} onClick={more}>
              {t("auditOlder")}
            </Button>
          )}
        </div>
      </Sheet>
    </>
  );
}

function Entries({ items, known }: { items: Http.AuditEntry[]; known: Known }): ReactElement {
  const { t, language } = useText();
  const time = new Intl.DateTimeFormat(language, { dateStyle: "short", timeStyle: "medium" });
  const who = ({ person, key }: Http.AuditEntry): ReactElement => (
    <>
      <div>
        <bdi>{person ? personOf(known, person) : "–"}</bdi>
      </div>
      {key && <Hint>{t("auditWithKey", { key })}</Hint>}
    </>
  );
  const details = (entry: Http.AuditEntry): ReactElement => (
    <>
      <div title={entry.about} style={{ whiteSpace: "pre-line" }}>
        {detailsOf(known, entry)}
      </div>
      {entry.refused && <Mark tone="talks">{t("auditRefused")}</Mark>} {entry.error && errorText(language, entry.error)}
    </>
  );
  return (
    <WideTable<Http.AuditEntry>
      label={t("auditLog")}
      rowKey="id"
      tableLayout="fixed"
      minWidth={960}
      style={{ overflowWrap: "anywhere" }}
      dataSource={items}
      columns={[
        { title: t("time"), width: 170, render: (_, entry) => time.format(entry.at) },
        { title: t("auditPerson"), width: 170, render: (_, entry) => who(entry) },
        { title: t("auditArea"), width: 150, render: (_, entry) => nameOf(AREAS, entry.area, language) },
        { title: t("action"), width: 120, render: (_, entry) => nameOf(ACTIONS, entry.action, language) },
        { title: t("auditAbout"), render: (_, entry) => details(entry) },
        { title: t("auditAddress"), width: 130, dataIndex: "address" },
      ]}
    />
  );
}
