// Where a person is signed in, and ending one of those sessions.

import { Button, Table } from "antd";
import type { ReactElement } from "react";
import type { Http } from "tandem-client";

import { useText } from "../context";
import { Wrong } from "../orders/parts";
import { Hint, When } from "../parts";
import { useRead } from "../read";
import { useWrite } from "../write";

/** Browsers also name those that they descend from, so the order matters. */
const BROWSERS = ["Edg", "Firefox", "Chrome", "Safari"];
const SYSTEMS = ["Windows", "Android", "iPhone", "iPad", "Mac", "Linux"];

function shortName(client: string): string {
  const found = [BROWSERS, SYSTEMS].flatMap((names) => names.find((name) => client.includes(name)) ?? []);
  return found.join(", ").replace("Edg", "Edge") || client;
}

/** Without an `id`, those of the reader. */
export function Sessions({ id }: { id?: string }): ReactElement {
  const { t } = useText();
  const own = useRead("GET /sign-in/me/sessions", id ? undefined : {});
  const others = useRead("GET /sign-in/accounts/{id}/sessions", id ? { path: { id } } : undefined);
  const { answer, error } = id ? others : own;
  const { run } = useWrite();
  const end = (session: string): Promise<boolean> =>
    run((call) =>
      id
        ? call("DELETE /sign-in/accounts/{id}/sessions/{session}", { path: { id, session } })
        : call("DELETE /sign-in/me/sessions/{session}", { path: { session } }),
    );
  return (
    <>
      <Wrong error={error} />
      <Table<Http.SignInSession>
        size="small"
        rowKey="id"
        tableLayout="fixed"
        pagination={false}
        dataSource={answer?.items ?? []}
        locale={{ emptyText: <Hint>{t("vacant")}</Hint> }}
        columns={[
          {
            title: t("sessionClient"),
            render: (_, { client, address }) => <code title={client}>{`${shortName(client)} ${address}`}</code>,
          },
          { title: t("sessionBegan"), render: (_, { began }) => <When at={began} /> },
          {
            title: t("action"),
            render: (_, { id, is_current }) =>
              is_current ? (
                t("sessionCurrent")
              ) : (
                <Button size="small" onClick={() => end(id)}>
                  {t("sessionEnd")}
                </Button>
              ),
          },
        ]}
      />
    </>
  );
}
