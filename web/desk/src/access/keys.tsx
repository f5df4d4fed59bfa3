// For administrators: the API keys.

import { Button, Popconfirm } from "antd";
import { type ReactElement, type ReactNode, useState } from "react";
import type { Http } from "tandem-client";

import { word } from "../admin/words";
import { useText } from "../context";
import { useNames } from "../names";
import { Wrong } from "../orders/parts";
import { Head, Hint, Mark, Sheet, Vacant, When } from "../parts";
import { useRead } from "../read";
import { WideTable } from "../wide-table";
import { useWrite } from "../write";
import { NewKey } from "./new-key";

export default function KeysPage(): ReactElement {
  const { t, language } = useText();
  const { run } = useWrite();
  // The use of a key is not a write.
  const { answer, error } = useRead("GET /api-keys", {}, { everyMs: 10_000 });
  const [isCreating, setCreating] = useState(false);
  const nameOf = useNames();
  const listed = (names: string[]): string => names.join(language === "zh" ? "、" : "; ");
  const personOf = (login: string): string => (login === "*" ? t("apiKeyAnybody") : nameOf("person", login));

  function expiry({ expires, owner_removed }: Http.ApiKeyView): ReactNode {
    if (owner_removed) return <Mark tone="talks">{t("apiKeyOrphaned")}</Mark>;
    if (expires <= Date.now()) return <Mark tone="talks">{t("apiKeyExpired")}</Mark>;
    return new Date(expires).toLocaleDateString(language, { dateStyle: "medium" });
  }

  function actions({ name, number }: Http.ApiKeyView): ReactElement {
    const revoke = (): Promise<boolean> => run((call) => call("DELETE /api-keys/{number}", { path: { number } }));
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
      {isCreating && <NewKey close={() => setCreating(false)} />}
      <Sheet>
        <Wrong error={error} />
        {answer?.items.length === 0 && <Vacant title={t("apiKeysNone")} hint={t("apiKeysHint")} />}
        {!!answer?.items.length && (
          <WideTable<Http.ApiKeyView>
            label={t("apiKeys")}
            rowKey="number"
            minWidth={800}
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
              { title: t("action"), render: (_, key) => actions(key) },
            ]}
          />
        )}
      </Sheet>
    </>
  );
}
