// The HTTPS page: the certificate, and whether plain HTTP is still allowed.

import { App, Button } from "antd";
import type { ReactElement } from "react";

import { useText } from "../../context";
import { Wrong } from "../../orders/parts";
import { Head, Hint, Sheet } from "../../parts";
import { useRead } from "../../read";
import type { Call } from "../../routes";
import { useWrite } from "../../write";
import { withScheme } from "./address";
import { HttpsSetup } from "./setup";

export default function HttpsPage(): ReactElement {
  const { answer: status } = useRead("GET /https", {});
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
  const { run, error } = useWrite({ isInline: true });
  const isSecure = location.protocol === "https:";
  const requires = (required: boolean) => (call: Call) => call("PUT /https/required", { json: { required } });
  async function turnOff(call: Call): Promise<void> {
    // A page over plain HTTP could neither use nor replace the secure cookie.
    if (isSecure) await call("DELETE /session", { query: { cookie_only: true } });
    await call("DELETE /https", {});
    if (isSecure) location.assign(withScheme("http", location.href).href + location.hash);
  }
  function ask(action: "tlsRequire" | "tlsTurnOff", work: (call: Call) => Promise<unknown>): void {
    const okButtonProps = { danger: action === "tlsTurnOff" };
    modal.confirm({
      title: t(action),
      content: t(okButtonProps.danger ? "tlsTurnOffAsk" : "tlsRequireAsk"),
      okText: t(action),
      okButtonProps,
      onOk: () => void run(work),
    });
  }
  return (
    <Sheet title={t("tlsPlain")}>
      <p>{t(isClosed ? "tlsPlainClosed" : "tlsPlainOpen")}</p>
      <div className="row">
        {isClosed ? (
          <Button onClick={() => run(requires(false))}>{t("tlsAllowPlain")}</Button>
        ) : (
          <Button disabled={!isSecure} onClick={() => ask("tlsRequire", requires(true))}>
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
