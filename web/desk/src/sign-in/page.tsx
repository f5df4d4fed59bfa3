// For administrators: whether the identity providers answer, how each person signs in, and resetting that.

import { Alert, App, Button, Input, Modal, Popconfirm } from "antd";
import { type ReactElement, useState } from "react";
import type { Http } from "tandem-client";

import { useText } from "../context";
import { errorText, sentence } from "../errors";
import { Wrong } from "../orders/parts";
import { Head, Hint, Mark, Sheet, Vacant } from "../parts";
import { useRead } from "../read";
import { WideTable } from "../wide-table";
import { useWrite } from "../write";
import { Sessions } from "./sessions";
import { stateOf } from "./state";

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
        <Accounts />
        <ProviderStatus />
      </div>
    </>
  );
}

function ProviderStatus(): ReactElement {
  const { t, language } = useText();
  const { answer, error } = useRead("GET /sign-in/providers", {}, { everyMs: 15_000 });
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
  const { answer = [], error } = useRead("GET /sign-in/accounts", {});
  const [wanted, setWanted] = useState("");
  const [listed, setListed] = useState<Http.SignInAccount>();
  const method = (account: Http.SignInAccount): string => {
    if (account.identity) return t("ssoTitle");
    if (!account.has_password) return t("signInNever");
    return t(hasFactor(account) ? "signInBoth" : "password");
  };
  const state = (account: Http.SignInAccount): ReactElement => {
    const [text, tone] = stateOf(account, Date.now());
    return <Mark tone={tone}>{t(text)}</Mark>;
  };
  const search = (
    <Input
      aria-label={t("findPerson")}
      placeholder={t("findPerson")}
      style={{ width: 180 }}
      onChange={({ target }) => setWanted(target.value.trim().toLowerCase())}
    />
  );
  return (
    <Sheet title={t("signInPeople")} extra={search}>
      <Wrong error={error} />
      {listed && (
        <Modal open title={listed.name} footer={null} onCancel={() => setListed(undefined)}>
          <Sessions id={listed.id} />
        </Modal>
      )}
      <WideTable<Http.SignInAccount>
        label={t("signInPeople")}
        rowKey="id"
        minWidth={760}
        pageSize={25}
        dataSource={answer.filter(({ login, name }) => `${login} ${name}`.toLowerCase().includes(wanted))}
        columns={[
          { title: t("name"), render: (_, { id, name }) => <a href={`#/admin/agent/${id}/edit`}>{name}</a> },
          { title: t("user"), dataIndex: "login", onCell: () => ({ translate: "no" }) },
          { title: t("state"), render: (_, account) => state(account) },
          { title: t("signInMethod"), render: (_, account) => method(account) },
          {
            title: t("action"),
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
    </Sheet>
  );
}

function Reset({ account, withFactor }: { account: Http.SignInAccount; withFactor?: boolean }): ReactElement {
  const { t } = useText();
  const { run } = useWrite();
  const { message } = App.useApp();
  const { id, name } = account;
  const reset = (): Promise<boolean> =>
    run(async (call) => {
      await call(`POST /sign-in/accounts/{id}/${withFactor ? "reset" : "end-sessions"}`, { path: { id } });
      void message.success(t("signInEnded", { name }));
    });
  return (
    <Popconfirm title={t(withFactor ? "factorResetConfirm" : "signInConfirm", { name })} onConfirm={reset}>
      <Button size="small">{t(withFactor ? "factorReset" : "signInEnd")}</Button>
    </Popconfirm>
  );
}
