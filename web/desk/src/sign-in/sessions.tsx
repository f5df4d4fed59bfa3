// Where a person is signed in, and ending one of those sessions.

import { App, Button, Table } from "antd";
import type { ReactElement } from "react";
import type { Http } from "tandem-client";

import { useDesk, useText } from "../context";
import { wrong } from "../desk";
import { Wrong } from "../orders/parts";
import { Hint, When } from "../parts";
import { refresh, useGet } from "../query";

/** Browsers also name those that they descend from, so the order matters. */
const BROWSERS = ["Edg", "Firefox", "Chrome", "Safari"];
const SYSTEMS = ["Windows", "Android", "iPhone", "iPad", "Mac", "Linux"];

function shortName(client: string): string {
  const found = [BROWSERS, SYSTEMS].flatMap((names) => names.find((name) => client.includes(name)) ?? []);
  return found.join(", ").replace("Edg", "Edge") || client;
}

/** `account` is the path of the person's account. */
export function Sessions({ account }: { account: string }): ReactElement {
  const { t } = useText();
  const { api } = useDesk();
  const { message } = App.useApp();
  const path = `${account}/sessions`;
  const { answer, error } = useGet<{ items: Http.SignInSession[] }>(path);
  async function end(id: string): Promise<void> {
    await api.ask(`${path}/${id}`, { method: "DELETE" }).catch((error: unknown) => void message.error(wrong(error)));
    await refresh(path);
  }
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
            title: t("signInAction"),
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
