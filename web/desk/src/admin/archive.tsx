// The people who have left and the settings that were removed.

import { Alert, Button, Input, Modal, Table } from "antd";
import { type ReactElement, useState } from "react";
import type { Http } from "tandem-client";

import { useText } from "../context";
import { Head, Sheet, Vacant } from "../parts";
import { leadsTo, loginOf, lostSettings } from "./identity";
import { useCatalog, WHOLE } from "./objects";
import { useSave } from "./save";
import { word, wordOf } from "./words";

type Archived = Http.ObjectView & { kind: string };

export default function Archive(): ReactElement {
  const { t, language } = useText();
  const catalog = useCatalog();
  const [chosen, setChosen] = useState<Archived>();
  const [wanted, setWanted] = useState("");
  const all = Object.entries(catalog.kinds).flatMap(([kind, objects]) =>
    objects.map((object) => ({ kind, ...object })),
  );
  const rows = all.filter(
    ({ kind, id, archived }) => archived && catalog.title(kind, id).toLowerCase().includes(wanted),
  );
  return (
    <>
      <Head title={t("objectArchive")}>
        <Input
          allowClear
          aria-label={t("search")}
          placeholder={t("search")}
          style={{ width: 200 }}
          onChange={({ target }) => setWanted(target.value.trim().toLowerCase())}
        />
      </Head>
      <Sheet data-testid="archive">
        <p className="soft">{t("objectArchiveHint")}</p>
        <Table<Archived>
          size="small"
          rowKey={({ kind, id }) => `${kind}/${id}`}
          pagination={{ pageSize: 50, hideOnSinglePage: true, showSizeChanger: false }}
          locale={{ emptyText: <Vacant title={t("vacant")} /> }}
          dataSource={rows.sort((one, other) => other.version - one.version)}
          columns={[
            {
              title: word(language, "queue.name"),
              render: (_, { kind, id }) => (id === WHOLE ? "—" : catalog.title(kind, id)),
            },
            { title: t("type"), render: (_, { kind }) => word(language, `section:${kind}`) },
            {
              title: t("action"),
              render: (_, object) => (
                <Button size="small" onClick={() => setChosen(object)}>
                  {t("objectRestore")}
                </Button>
              ),
            },
          ]}
        />
      </Sheet>
      {chosen && <Restore object={chosen} close={() => setChosen(undefined)} />}
    </>
  );
}

function Restore({ object, close }: { object: Archived; close: () => void }): ReactElement {
  const { t, language } = useText();
  const catalog = useCatalog();
  const { restore: restoreObject, isSaving } = useSave();
  const { kind, id } = object;
  const [dropped] = useState(kind === "agent" ? lostSettings(object.value, catalog.entries) : {});
  const [login, setLogin] = useState(loginOf(object.value));
  async function restore(): Promise<void> {
    const value = login === loginOf(object.value) ? dropped : { ...dropped, login };
    if (await restoreObject(kind, id, value)) close();
  }
  const keys = Object.keys(dropped)
    .map((key) => wordOf(language, kind, key))
    .join(", ");
  const numbers = (catalog.kinds["number"] ?? [])
    .filter((number) => kind === "agent" && number.archived && leadsTo(number.value, id))
    .map((number) => number.id)
    .join(", ");
  return (
    <Modal
      open
      title={catalog.title(kind, id)}
      okText={t("objectRestore")}
      confirmLoading={isSaving}
      onOk={restore}
      onCancel={close}
    >
      <div className="stack">
        <span>{t(kind === "agent" ? "personRestoreHint" : "objectRestoreHint")}</span>
        {["queue", "team"].includes(kind) && <span>{t("adminRestoreMembers")}</span>}
        {keys && <Alert type="warning" showIcon title={t("personRestoreDrops", { keys })} />}
        {numbers && <Alert type="warning" showIcon title={t("personRestoreNumbers", { numbers })} />}
        {kind === "agent" && (
          <div>
            <label htmlFor="restored-login">{t("user")}</label>
            <Input id="restored-login" value={login} onChange={({ target }) => setLogin(target.value)} />
          </div>
        )}
      </div>
    </Modal>
  );
}
