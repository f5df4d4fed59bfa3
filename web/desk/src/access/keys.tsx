// For administrators: the API keys.

import { App, Button, Popconfirm, Table } from "antd";
import { type ReactElement, type ReactNode, useState } from "react";
import type { Http } from "tandem-client";

import { word } from "../admin/words";
import { useDesk, useText } from "../context";
import { wrong } from "../desk";
import { Wrong } from "../orders/parts";
import { Head, Hint, Mark, Sheet, Vacant, When } from "../parts";
import { useGet } from "../query";
import type { Page } from "../records";
import { KEYS, NewKey } from "./new-key";
import { usePeople } from "./people";

export default function KeysPage(): ReactElement {
  const { t, language } = useText();
  const { api } = useDesk();
  const { message } = App.useApp();
  const { answer, error, again } = useGet<Page<Http.ApiKeyView>>(KEYS, { everyMs: 10_000 });
  const [isCreating, setCreating] = useState(false);
  const people = usePeople();
  const listed = (names: string[]): string => names.join(language === "zh" ? "、" : "; ");
  const personOf = (login: string): string => (login === "*" ? t("apiKeyAnybody") : people.labelOf(login));

  function expiry({ expires, owner_removed }: Http.ApiKeyView): ReactNode {
    if (owner_removed) return <Mark tone="talks">{t("apiKeyOrphaned")}</Mark>;
    if (expires <= Date.now()) return <Mark tone="talks">{t("apiKeyExpired")}</Mark>;
    return new Date(expires).toLocaleDateString(language, { dateStyle: "medium" });
  }

  function actions({ name, number }: Http.ApiKeyView): ReactElement {
    const revoke = (): Promise<void> =>
      api
        .ask(`${KEYS}/${number}`, { method: "DELETE" })
        .then(again, (error: unknown) => void message.error(wrong(error)));
    return (
      <div className="row">
        <Button href={`#/admin/audit-log?key=${encodeURIComponent(name)}`}>{t("auditLog")}</Button>
        <Popconfirm title={t("apiKeyRevokeAsk", { name })} okText={t("apiKeyRevoke")} onConfirm={revoke}>
          <Button danger>{t("apiKeyRevoke")}</Button>
        </Popconfirm>
      </div>
    );
  }

  return (
    <>
      <Head title={t("apiKeys")}>
        <Button type="primary" onClick={() => setCreating(true)}>
          {t("apiKeyNew")}
        </Button>
      </Head>
      {isCreating && <NewKey people={people} close={() => setCreating(false)} />}
      <Sheet>
        <Wrong error={error} />
        {answer?.items.length === 0 && <Vacant title={t("apiKeysNone")} hint={t("apiKeysHint")} />}
        {!!answer?.items.length && (
          <div className="wide">
            <Table<Http.ApiKeyView>
              size="small"
              rowKey="number"
              style={{ minWidth: 800 }}
              pagination={false}
              dataSource={answer.items}
              columns={[
                {
                  title: t("apiKeyName"),
                  render: (_, key) => (
                    <>
                      <div>{key.name}</div>
                      <Hint>
                        <code>{key.prefix}…</code>
                      </Hint>
                    </>
                  ),
                },
                {
                  title: t("apiKeyScopes"),
                  render: (_, key) =>
                    listed([
                      ...(key.read_only ? [t("apiKeyReadOnly")] : []),
                      ...key.scopes.map((scope) => word(language, `=${scope}`)),
                    ]),
                },
                { title: t("apiKeyOwner"), render: (_, key) => personOf(key.owner) },
                { title: t("apiKeyActsFor"), render: (_, key) => listed(key.acts_for.map(personOf)) },
                { title: t("apiKeyExpires"), render: (_, key) => expiry(key) },
                {
                  title: t("apiKeyLastUsed"),
                  render: (_, key) => (key.last_used ? <When at={key.last_used} /> : t("apiKeyNever")),
                },
                { title: t("auditAction"), render: (_, key) => actions(key) },
              ]}
            />
          </div>
        )}
      </Sheet>
    </>
  );
}
