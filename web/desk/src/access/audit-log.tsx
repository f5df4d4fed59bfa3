// For administrators: who did what, and what was refused.

import { Button, Table } from "antd";
import type { ReactElement } from "react";
import type { Http } from "tandem-client";

import { useFilters } from "../address";
import { useDesk, useText } from "../context";
import { errorText } from "../errors";
import { ExportButton } from "../export-button";
import { Wrong } from "../orders/parts";
import { usePages } from "../paging";
import { Head, Hint, Mark, Sheet, Vacant } from "../parts";
import { refresh } from "../query";
import { AuditFilters, queryOf } from "./audit-filters";
import { ACTIONS, AREAS, nameOf } from "./names";
import { type People, usePeople } from "./people";

const LOG = "/api/v1/audit-log";

export default function AuditLogPage(): ReactElement {
  const { t } = useText();
  const { api } = useDesk();
  const query = queryOf(useFilters()[0]);
  const { items, error, isFetching, more } = usePages<Http.AuditEntry>(`${LOG}?${query}`);
  const people = usePeople();

  return (
    <>
      <Head title={t("auditLog")}>
        <Button onClick={() => refresh(LOG)}>{t("auditRefresh")}</Button>
        <ExportButton name="audit-log" formats={["csv"]} file={() => api.file(`${LOG}/export?${query}`)} />
      </Head>
      <Sheet>
        <div className="stack">
          <AuditFilters people={people} />
          <Wrong error={error} />
          {items?.length === 0 && !more && <Vacant title={t("auditNone")} />}
          {!!items?.length && <Entries items={items} people={people} />}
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

function Entries({ items, people }: { items: Http.AuditEntry[]; people: People }): ReactElement {
  const { t, language } = useText();
  const time = new Intl.DateTimeFormat(language, { dateStyle: "short", timeStyle: "medium" });
  const who = ({ person, key }: Http.AuditEntry): ReactElement => (
    <>
      <div>
        <bdi>{person ? people.labelOf(person) : "–"}</bdi>
      </div>
      {key && <Hint>{t("auditWithKey", { key })}</Hint>}
    </>
  );
  const details = ({ about, refused, error }: Http.AuditEntry): ReactElement => (
    <>
      <div>{about && <code>{about}</code>}</div>
      {refused && <Mark tone="talks">{t("auditRefused")}</Mark>} {error && errorText(language, error)}
    </>
  );
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: a table that scrolls must be reachable by keyboard.
    <section className="wide" tabIndex={0} aria-label={t("auditLog")}>
      <Table<Http.AuditEntry>
        size="small"
        rowKey="id"
        tableLayout="fixed"
        style={{ minWidth: 960, overflowWrap: "anywhere" }}
        pagination={false}
        dataSource={items}
        columns={[
          { title: t("auditTime"), width: 170, render: (_, entry) => time.format(entry.at) },
          { title: t("auditPerson"), width: 170, render: (_, entry) => who(entry) },
          { title: t("auditArea"), width: 150, render: (_, entry) => nameOf(AREAS, entry.area, language) },
          { title: t("auditAction"), width: 120, render: (_, entry) => nameOf(ACTIONS, entry.action, language) },
          { title: t("auditAbout"), render: (_, entry) => details(entry) },
          { title: t("auditAddress"), width: 130, dataIndex: "address" },
        ]}
      />
    </section>
  );
}
