// Gives people links with which they choose their passwords. The links are mailed where that is possible, and shown once.

import { Button, Modal, Table, Typography } from "antd";
import { type ReactElement, useState } from "react";
import type { Http } from "tandem-client";

import { useDesk, useText } from "../context";
import { wrong } from "../desk";
import { When } from "../parts";
import { useRead } from "../read";
import type { Call } from "../routes";
import { useWrite } from "../write";
import { useCatalog } from "./objects";

/** The node waits for the mail server. */
const TIMEOUT_MS = 30_000;

interface Sent {
  id: string;
  name: string;
  link?: Http.PasswordLink;
  error?: string;
}

/** Who has a password. One that a person has chosen is not in their object. */
export function useWithPassword(isNeeded = true): Set<string> | undefined {
  const { answer } = useRead("GET /sign-in/accounts", isNeeded ? {} : undefined);
  return answer && new Set(answer.filter((account) => account.has_password).map(({ id }) => id));
}

/** Of several people, only those without a password are invited. One person alone can get a link to reset theirs. */
export function InviteButton({ ids }: { ids: string[] }): ReactElement {
  const { t, language } = useText();
  const [catalog, { api }] = [useCatalog(), useDesk()];
  const [sent, setSent] = useState<Sent[]>();
  const { run, isBusy } = useWrite();
  const has = (id: string, key: string): boolean => !!catalog.value("agent", id)?.[key];
  const withPassword = useWithPassword();
  const isReset = ids.length === 1 && ids.every((id) => withPassword?.has(id));
  const invited = ids.filter(
    (id) => !has(id, "identity") && !has(id, "suspended") && (isReset || !withPassword?.has(id)),
  );
  const title = t(isReset ? "linkReset" : "linkInvite");
  async function invite(call: Call): Promise<void> {
    for (const id of invited) await api.settle(`/sign-in/accounts/${encodeURIComponent(id)}/link`);
    setSent([]);
    for (const id of invited) {
      const asked = call(
        "POST /sign-in/accounts/{id}/link",
        { path: { id }, json: { language } },
        { timeoutMs: TIMEOUT_MS },
      );
      const result = await asked.then(
        (link) => ({ link }),
        (error: unknown) => ({ error: wrong(error) }),
      );
      setSent((earlier = []) => [...earlier, { id, name: catalog.title("agent", id), ...result }]);
    }
  }
  function outcome({ link, error }: Sent): ReactElement {
    if (!link)
      return (
        <span role="alert" className="set-fault">
          {error}
        </span>
      );
    return (
      <>
        {link.mailed_to && <div>{t("linkMailed", { address: link.mailed_to })}</div>}
        <Typography.Text className="admin-link small" copyable data-testid="link">
          {link.url}
        </Typography.Text>
      </>
    );
  }
  const links = sent?.flatMap(({ name, link }) => (link ? { name, ...link } : [])) ?? [];
  const unmailed = links.filter((link) => !link.mailed_to);
  const problems = new Set(links.flatMap((link) => link.mail_problem ?? []));
  return (
    <>
      <Button disabled={!withPassword || invited.length === 0} onClick={() => run(invite)}>
        {title}
      </Button>
      {sent && (
        <Modal
          open
          width={760}
          title={title}
          footer={null}
          closable={!isBusy}
          mask={{ closable: false }}
          onCancel={() => isBusy || setSent(undefined)}
        >
          <div className="stack">
            <span role="status">
              {t("adminInvited", { count: links.length, all: invited.length })}{" "}
              {links[0] && (
                <>
                  {t("linkValid")} <When at={links[0].expires} />
                </>
              )}
            </span>
            {invited.length < ids.length && <span>{t("adminNotInvited", { count: ids.length - invited.length })}</span>}
            {unmailed.length > 0 && (
              <Typography.Text strong copyable={{ text: unmailed.map(({ name, url }) => `${name} ${url}`).join("\n") }}>
                {t("adminHandOver", { count: unmailed.length })}
              </Typography.Text>
            )}
            {catalog.all("channel").some(({ value }) => value["mail"]) ? (
              [...problems].map((problem) => <span key={problem}>{t("linkNotMailed", { problem })}</span>)
            ) : (
              <span className="soft">{t("adminNoMailbox")}</span>
            )}
            <Table<Sent>
              size="small"
              rowKey="id"
              showHeader={false}
              loading={sent.length === 0}
              pagination={false}
              dataSource={sent}
              columns={[{ dataIndex: "name", width: 140 }, { render: (_, row) => outcome(row) }]}
            />
          </div>
        </Modal>
      )}
    </>
  );
}
