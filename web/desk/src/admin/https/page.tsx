// The HTTPS page: the certificate, and whether plain HTTP is still allowed.

import { App, Button } from "antd";
import type { ReactElement } from "react";

import { useText } from "../../context";
import { useWork } from "../../orders/asking";
import { Wrong } from "../../orders/parts";
import { Head, Hint, Sheet } from "../../parts";
import { refresh } from "../../query";
import { useCall, useRoute } from "../../routes";
import { withScheme } from "./address";
import { HttpsSetup } from "./setup";

export default function HttpsPage(): ReactElement {
  const { answer: status } = useRoute("GET /https", {});
  return (
    <>
      <Head title="HTTPS" />
      <div className="stack" style={{ maxWidth: 860 }}>
        <Sheet>
          <HttpsSetup next={location.hash} />
        </Sheet>
        {status && !["off", "file"].includes(status.method) && <PlainHttp isClosed={status.required} />}
      </div>
    </>
  );
}

function PlainHttp({ isClosed }: { isClosed: boolean }): ReactElement {
  const { t } = useText();
  const { modal } = App.useApp();
  const call = useCall();
  const { does, error } = useWork();
  const isSecure = location.protocol === "https:";
  async function setRequired(required: boolean): Promise<void> {
    await call("PUT /https/required", { json: { required } });
    await refresh("/api/v1/https");
  }
  async function turnOff(): Promise<void> {
    // A page over plain HTTP could neither use nor replace the secure cookie.
    if (isSecure) await call("DELETE /session", { query: { cookie_only: true } });
    await call("DELETE /https", {});
    if (isSecure) location.assign(withScheme("http", location.href).href + location.hash);
    else await refresh("/api/v1/https");
  }
  function ask(action: "tlsRequire" | "tlsTurnOff", work: () => Promise<void>): void {
    const okButtonProps = { danger: action === "tlsTurnOff" };
    modal.confirm({
      title: t(action),
      content: t(okButtonProps.danger ? "tlsTurnOffAsk" : "tlsRequireAsk"),
      okText: t(action),
      okButtonProps,
      onOk: () => does(work),
    });
  }
  return (
    <Sheet title={t("tlsPlain")}>
      <p>{t(isClosed ? "tlsPlainClosed" : "tlsPlainOpen")}</p>
      <div className="row">
        {isClosed ? (
          <Button onClick={() => does(() => setRequired(false))}>{t("tlsAllowPlain")}</Button>
        ) : (
          <Button disabled={!isSecure} onClick={() => ask("tlsRequire", () => setRequired(true))}>
            {t("tlsRequire")}
          </Button>
        )}
        {!isClosed && !isSecure && <Hint>{t("tlsRequireFirst")}</Hint>}
        <Button danger style={{ marginLeft: "auto" }} onClick={() => ask("tlsTurnOff", turnOff)}>
          {t("tlsTurnOff")}
        </Button>
      </div>
      <Wrong error={error} />
    </Sheet>
  );
}
