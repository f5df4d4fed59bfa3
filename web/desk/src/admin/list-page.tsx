// The objects of one kind.

import { Alert, Button, Input, Table, type TableColumnsType } from "antd";
import { type ReactElement, useMemo, useState } from "react";

import { useFilters } from "../address";
import { useText } from "../context";
import { Head, Sheet, Vacant } from "../parts";
import { withMembers } from "./changes";
import { describe, titleOf } from "./describe";
import { help } from "./help";
import { useWithPassword } from "./invitations";
import { COLUMNS } from "./layout";
import { ObjectHistory } from "./object-history";
import { LISTS, useCatalog, WHOLE } from "./objects";
import { PeopleActions, PersonState } from "./people-actions";
import { PeopleImport } from "./people-import";
import { EntryStatus, hasStatus, Statuses } from "./status";
import type { Entry } from "./types";
import { ConfigurationWarnings } from "./warnings";
import { word, wordOf } from "./words";

/** Longer lists get a search box. */
const SEARCHED_FROM = 12;
const CELL_CHARACTERS_MAX = 80;

interface Row {
  id: string;
  title: string;
  value: Entry;
  cells: string[];
}

export function ListPage({ kind }: { kind: string }): ReactElement {
  const { t, language } = useText();
  const catalog = useCatalog();
  const [{ q = "", field }, filter] = useFilters();
  const [selected, setSelected] = useState<string[]>([]);
  const rows = useMemo(() => {
    const all = catalog.all(kind).map(({ id, value }): Row => {
      const entry = withMembers(catalog, kind, id, value);
      const cells = (COLUMNS[kind] ?? []).map((key) => describe(language, catalog, kind, key, entry));
      return { id, value, cells, title: titleOf(language, catalog, kind, value) || id };
    });
    const { compare } = new Intl.Collator(language, { numeric: true });
    return LISTS.includes(kind) ? all : all.sort((one, other) => compare(one.title, other.title));
  }, [catalog, kind, language]);
  const found = rows.filter(({ title, cells, value }) =>
    [title, value["email"], ...cells].join(" ").toLowerCase().includes(q.trim().toLowerCase()),
  );
  const chosen = found.map(({ id }) => id).filter((id) => selected.includes(id));
  const isPeople = kind === "agent";
  const withPassword = useWithPassword(isPeople);
  const query = field ? `?${new URLSearchParams({ field })}` : "";
  const short = (text = ""): string =>
    text.length > CELL_CHARACTERS_MAX ? `${text.slice(0, CELL_CHARACTERS_MAX)}…` : text;
  const state = ({ id, value }: Row): ReactElement | undefined =>
    isPeople ? (
      withPassword && <PersonState person={value} hasPassword={withPassword.has(id)} />
    ) : (
      <EntryStatus id={id} />
    );
  const columns: TableColumnsType<Row> = [
    {
      title: kind === "number" ? t("number") : wordOf(language, isPeople ? kind : "queue", "name"),
      render: (_, { id, title }) => <a href={catalog.link(kind, id) + query}>{title}</a>,
    },
    ...(isPeople || hasStatus(kind) ? [{ title: t("state"), render: (_: unknown, row: Row) => state(row) }] : []),
    ...(COLUMNS[kind] ?? []).map((key, at) => ({
      title: wordOf(language, kind, key),
      render: (_: unknown, { cells }: Row) => short(cells[at]),
      onCell: () => (key === "login" ? { translate: "no" as const } : {}),
    })),
  ];
  const rowSelection = {
    selectedRowKeys: chosen,
    onChange: (keys: React.Key[]) => setSelected(keys.map(String)),
    getCheckboxProps: ({ title }: Row) => ({ "aria-label": title }),
    getTitleCheckboxProps: () => ({ "aria-label": t("adminSelectAll") }),
  };
  return (
    <>
      <Head title={word(language, `section:${kind}`)}>
        {(rows.length > SEARCHED_FROM || q) && (
          <Input
            allowClear
            aria-label={t("search")}
            placeholder={t("search")}
            style={{ width: 200 }}
            value={q}
            onChange={({ target }) => filter({ q: target.value }, { replace: true })}
          />
        )}
        {isPeople && <PeopleImport done={setSelected} />}
        <Button type="primary" href={`#/admin/${kind}/new${query}`}>
          {t("addOne", { what: word(language, `one:${kind}`) })}
        </Button>
      </Head>
      <div className="stack">
        {field && <Alert type="info" showIcon title={t("adminChooseFor", { what: wordOf(language, kind, field) })} />}
        <ConfigurationWarnings section={kind} />
        <Sheet data-testid="section">
          {rows.length === 0 ? (
            <Vacant title={t("vacant")} hint={help(language, `section:${kind}`)} />
          ) : (
            <Statuses section={kind}>
              <div className="row admin-tools">
                {chosen.length > 0 ? (
                  <PeopleActions ids={chosen} />
                ) : (
                  <span className="soft">{isPeople ? t("peopleImportHint") : help(language, `section:${kind}`)}</span>
                )}
              </div>
              <Table<Row>
                size="small"
                rowKey="id"
                dataSource={found}
                columns={columns}
                pagination={{ defaultPageSize: 100, hideOnSinglePage: true }}
                scroll={{ x: "max-content" }}
                {...(isPeople ? { rowSelection } : {})}
              />
            </Statuses>
          )}
        </Sheet>
        {LISTS.includes(kind) && catalog.stored(kind, WHOLE) && <ObjectHistory kind={kind} id={WHOLE} />}
      </div>
    </>
  );
}
