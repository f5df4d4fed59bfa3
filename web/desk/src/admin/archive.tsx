// The people who have left and the settings that were removed. Restoring one takes effect at once.

import { Alert, Button, Input, Modal, Table } from "antd";
import { type ReactElement, useState } from "react";
import type { Http } from "tandem-client";

import { useDesk, useText } from "../context";
import { wrong } from "../desk";
import { Wrong } from "../orders/parts";
import { usePages } from "../paging";
import { Sheet, Vacant } from "../parts";
import { useDraft } from "./bar";
import type { Draft } from "./drafts";
import { called } from "./entries";
import { loginOf, lostSettings } from "./identity";
import { word, wordOf } from "./words";

const OBJECTS = "/api/v1/configuration/objects";

const nameOf = (kind: string, object: Http.ObjectView): string => called(kind, object.value) || object.id;

export function Archive({ draft }: { draft: Draft }): ReactElement {
  const { t } = useText();
  const kinds = Object.keys(draft.archived);
  return (
    <Sheet title={t("objectArchive")} data-testid="archive">
      <p className="soft">{t("objectArchiveHint")}</p>
      {kinds.length === 0 && <Vacant title={t("vacant")} />}
      <div className="stack">
        {kinds.map((kind) => (
          <OfKind key={`${kind} ${draft.over}`} kind={kind} />
        ))}
      </div>
    </Sheet>
  );
}

function OfKind({ kind }: { kind: string }): ReactElement {
  const { t, language } = useText();
  const { items, error, more } = usePages<Http.ObjectView>(`${OBJECTS}/${kind}?archived=true`);
  const [chosen, setChosen] = useState<Http.ObjectView>();
  return (
    <div>
      <Wrong error={error} />
      <Table<Http.ObjectView>
        size="small"
        rowKey="id"
        tableLayout="fixed"
        pagination={false}
        dataSource={items ?? []}
        columns={[
          {
            title: kind === "flow" ? t("flow") : word(language, `section:${kind}`),
            render: (_, object) => nameOf(kind, object),
          },
          { title: word(language, "agent.id"), dataIndex: "id" },
          {
            title: t("signInAction"),
            render: (_, object) => (
              <Button size="small" onClick={() => setChosen(object)}>
                {t("objectRestore")}
              </Button>
            ),
          },
        ]}
      />
      {more && <Button onClick={more}>{t("objectsMore")}</Button>}
      {chosen && <Restore kind={kind} object={chosen} close={() => setChosen(undefined)} />}
    </div>
  );
}

function Restore({ kind, object, close }: { kind: string; object: Http.ObjectView; close: () => void }): ReactElement {
  const { t, language } = useText();
  const { api } = useDesk();
  const { drafts, draft } = useDraft();
  const dropped = kind === "agent" && draft ? lostSettings(object.value, draft.heldEntries) : {};
  const [login, setLogin] = useState(loginOf(object.value));
  const [{ error, isBusy = false }, setState] = useState<{ error?: string; isBusy?: boolean }>({});
  async function restore(): Promise<void> {
    setState({ isBusy: true });
    const json = { version: object.version, value: login === loginOf(object.value) ? dropped : { ...dropped, login } };
    try {
      await api.ask(`${OBJECTS}/${kind}/${encodeURIComponent(object.id)}/restore`, { method: "POST", json });
      await drafts.load();
      close();
    } catch (error) {
      setState({ error: wrong(error) });
    }
  }
  return (
    <Modal
      open
      title={nameOf(kind, object)}
      okText={t("objectRestore")}
      confirmLoading={isBusy}
      onOk={restore}
      onCancel={close}
    >
      <div className="stack">
        <span>{t(kind === "agent" ? "personRestoreHint" : "objectRestoreHint")}</span>
        {Object.keys(dropped).length > 0 && (
          <Alert
            type="warning"
            showIcon
            title={t("personRestoreDrops", {
              keys: Object.keys(dropped)
                .map((key) => wordOf(language, kind, key))
                .join(", "),
            })}
          />
        )}
        {kind === "agent" && (
          <div>
            <label htmlFor="restored-login">{t("user")}</label>
            <Input id="restored-login" value={login} onChange={({ target }) => setLogin(target.value)} />
          </div>
        )}
        <Wrong error={error} />
      </div>
    </Modal>
  );
}
