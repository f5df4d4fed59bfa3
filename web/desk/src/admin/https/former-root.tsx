// Leads from a root that can sign for any site to its successor, without a browser warning in between.

import { Alert, Button } from "antd";
import type { ReactElement } from "react";
import type { Http } from "tandem-client";

import { useText } from "../../context";
import { Wrong } from "../../orders/parts";
import type { Call } from "../../routes";
import { useWrite } from "../../write";

export function FormerRoot({ status }: { status: Http.HttpsStatus }): ReactElement | null {
  const { t } = useText();
  const { run, error, isBusy } = useWrite({ isInline: true });
  const former = status.former_root;
  if (!former) return null;
  async function switchOver(call: Call): Promise<void> {
    await call("PUT /https", { json: { method: "authority", names: status.authority_names } });
    // The browser may not trust the new certificate, and only a page load lets it say so.
    location.reload();
  }
  return (
    <Alert
      type="warning"
      title={t("tlsFormer")}
      description={
        <div className="stack">
          <div>{t(former.served ? "tlsFormerInstall" : "tlsFormerRemove")}</div>
          <div className="small" style={{ overflowWrap: "anywhere" }}>
            {t("tlsFormerFingerprint")} <code>{former.fingerprint}</code>
          </div>
          <Wrong error={error} />
          <div>
            <Button
              loading={isBusy}
              onClick={() => run(former.served ? switchOver : (call) => call("DELETE /https/former-root", {}))}
            >
              {t(former.served ? "tlsFormerSwitch" : "tlsFormerRemoved")}
            </Button>
          </div>
        </div>
      }
    />
  );
}
