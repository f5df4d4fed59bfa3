// For administrators: whether the identity providers answer, how each person signs in, and resetting that.

import { Alert, App, Button, Input, Modal, Popconfirm, Table } from "antd";
import { type ReactElement, useState } from "react";
import type { Http } from "tandem-client";

import { useDesk, useText } from "../context";
import { wrong } from "../desk";
import { errorText, sentence } from "../errors";
import { Wrong } from "../orders/parts";
import { Head, Hint, Mark, Sheet, Vacant } from "../parts";
import { refresh, useGet } from "../query";
import { Sessions } from "./sessions";

const ACCOUNTS = "/api/v1/sign-in/accounts";
const STATES = { invited: "accountInvited", active: "accountActive", suspended: "accountSuspended" } as const;

const hasFactor = (account: Http.SignInAccount): boolean => typeof account.recovery_codes_left === "number";

export default function SignInPage(): ReactElement {
  const { t } = useText();
  return (
    <>
      <Head title={t("signInTitle")}>
        <Button href="#/admin/identity_provider">{t("ssoEdit")}</Button>
        <Button href="#/admin/second_factor">{t("factorRequire")}</Button>
      </Head>
      <div className="stack">
        <ProviderStatus />
        <Accounts />
      </div>
    </>
  );
}

function ProviderStatus(): ReactElement {
  const { t, language } = useText();
  const { answer, error } = useGet<Http.ProviderStatus[]>("/api/v1/sign-in/providers", { everyMs: 15_000 });
  return (
    <Sheet title={t("ssoTitle")}>
      <Wrong error={error} />
      {answer?.length === 0 && <Vacant title={t("ssoNone")} />}
      <div className="stack" style={{ overflowWrap: "anywhere" }}>
        {answer?.map(({ id, name, problem, redirect_uri }) => (
          <div key={id}>
            <div className="row">
              <strong>{name}</strong>
              {!problem && <Mark tone="free">{t("ssoReachable")}</Mark>}
            </div>
            <p>
              <Hint>{t("ssoRedirect")}</Hint> <code>{redirect_uri}</code>
            </p>
            {problem && <Alert type="error" showIcon title={sentence(errorText(language, problem))} />}
          </div>
        ))}
      </div>
    </Sheet>
  );
}

function Accounts(): ReactElement {
  const { t } = useText();
  const { answer = [], error } = useGet<Http.SignInAccount[]>(ACCOUNTS);
  const [wanted, setWanted] = useState("");
  const [listed, setListed] = useState<Http.SignInAccount>();
  const method = (account: Http.SignInAccount): string => {
    if (account.identity) return t("ssoTitle");
    if (!account.has_password) return t("signInNever");
    return t(hasFactor(account) ? "signInBoth" : "password");
  };
  const search = (
    <Input
      aria-label={t("signInFind")}
      placeholder={t("signInFind")}
      style={{ width: 180 }}
      onChange={({ target }) => setWanted(target.value.trim().toLowerCase())}
    />
  );
  return (
    <Sheet title={t("signInPeople")} extra={search}>
      <Wrong error={error} />
      {listed && (
        <Modal open title={listed.name} footer={null} onCancel={() => setListed(undefined)}>
          <Sessions account={`${ACCOUNTS}/${listed.id}`} />
        </Modal>
      )}
      <div className="wide">
        <Table<Http.SignInAccount>
          size="small"
          rowKey="id"
          style={{ minWidth: 760 }}
          pagination={{ pageSize: 25, hideOnSinglePage: true, showSizeChanger: false }}
          dataSource={answer.filter(({ login, name }) => `${login} ${name}`.toLowerCase().includes(wanted))}
          columns={[
            { title: t("name"), render: (_, { id, name }) => <a href={`#/admin/agent/${id}/edit`}>{name}</a> },
            { title: t("user"), dataIndex: "login" },
            { title: t("state"), render: (_, { state }) => t(STATES[state]) },
            { title: t("signInMethod"), render: (_, account) => method(account) },
            {
              title: t("signInAction"),
              render: (_, account) => (
                <div className="row">
                  <Button size="small" onClick={() => setListed(account)}>
                    {t("sessionsTitle")}
                  </Button>
                  <Reset account={account} />
                  {hasFactor(account) && <Reset account={account} withFactor />}
                </div>
              ),
            },
          ]}
        />
      </div>
    </Sheet>
  );
}

function Reset({ account, withFactor }: { account: Http.SignInAccount; withFactor?: boolean }): ReactElement {
  const { t } = useText();
  const { api } = useDesk();
  const { message } = App.useApp();
  const { id, name } = account;
  async function reset(): Promise<void> {
    await api.ask(`${ACCOUNTS}/${id}/${withFactor ? "reset" : "end-sessions"}`, { method: "POST" }).then(
      () => void message.success(t("signInEnded", { name })),
      (error: unknown) => void message.error(wrong(error)),
    );
    await refresh(ACCOUNTS);
  }
  return (
    <Popconfirm title={t(withFactor ? "factorResetConfirm" : "signInConfirm", { name })} onConfirm={reset}>
      <Button size="small">{t(withFactor ? "factorReset" : "signInEnd")}</Button>
    </Popconfirm>
  );
}
