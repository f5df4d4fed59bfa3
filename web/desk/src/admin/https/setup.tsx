// Turns HTTPS on, shows the certificate in use, and leads to the secure address.

import { Alert, Button } from "antd";
import { type ReactElement, useState } from "react";
import type { Http } from "tandem-client";

import { useText } from "../../context";
import { formatDate } from "../../dates";
import { HOME } from "../../home";
import { Mark } from "../../parts";
import { useRead } from "../../read";
import { urlOf } from "../../routes";
import { covers, secureUrl } from "./address";
import { CertificateForm } from "./form";
import { FormerRoot } from "./former-root";

const POLL_MS = 2_000;
const TRUST_STEPS = [
  ["Windows", "tlsWindows"],
  ["macOS", "tlsMac"],
  ["Linux", "tlsLinux"],
  ["Firefox", "tlsFirefox"],
] as const;

/** `next` is the hash of the page to continue at. */
export function HttpsSetup({ next }: { next: string }): ReactElement | null {
  const { t } = useText();
  const { answer: status, error } = useRead("GET /https", {}, { everyMs: POLL_MS });
  const [isChanging, setChanging] = useState(false);
  const failure = error ? <Alert type="error" title={error} /> : null;
  if (!status) return failure;
  const isOff = status.method === "off";
  const url = secureUrl(status.names, next, location.href);
  return (
    <div className="stack">
      {failure}
      {status.key_lost && <Alert type="error" title={t("tlsKeyLost")} description={t("tlsKeyLostHint")} />}
      <FormerRoot status={status} />
      {isOff ? <div>{t("tlsWhy")}</div> : <Certificate status={status} />}
      {status.ordering && <Alert type="info" title={t("tlsOrdering")} />}
      {status.order_failure && <Alert type="error" title={t("tlsOrderFailed")} description={status.order_failure} />}
      {status.problem && <Alert type="error" title={t("tlsProblem")} description={status.problem} />}
      {!isOff && (
        <div className="row">
          {status.active && url !== location.href && (
            <Button type={isChanging ? "default" : "primary"} href={url}>
              {t("tlsContinue")}
            </Button>
          )}
          {status.method !== "file" && (
            <Button aria-expanded={isChanging} onClick={() => setChanging(!isChanging)}>
              {t("tlsChange")}
            </Button>
          )}
        </div>
      )}
      {(isOff || isChanging) && <CertificateForm status={status} onSaved={() => setChanging(false)} />}
    </div>
  );
}

function Certificate({ status }: { status: Http.HttpsStatus }): ReactElement {
  const { t, language } = useText();
  const { active, method, names, expires_at } = status;
  const date =
    expires_at && formatDate(new Date(expires_at), language === "zh" ? "zh-CN" : "en-GB", { dateStyle: "long" });
  return (
    <>
      <Mark tone={active ? "free" : "talks"}>{t(active ? "tlsOn" : "tlsInactive")}</Mark>
      {date && (
        <div>
          <div>{t("tlsCovers", { names: names.join(", ") })}</div>
          <div className="soft">
            {t(["authority", "acme"].includes(method) ? "tlsUntilRenewed" : "tlsUntil", { date })}
          </div>
        </div>
      )}
      {active && !covers(names, location.hostname) && (
        <Alert type="warning" title={t("tlsOtherHost", { host: location.hostname })} />
      )}
      {method === "file" && <Alert type="info" title={t("tlsInFile")} />}
      {method === "authority" && <Trust fingerprint={status.root_fingerprint ?? ""} />}
    </>
  );
}

function Trust({ fingerprint }: { fingerprint: string }): ReactElement {
  const { t } = useText();
  return (
    <div>
      <h2>{t("tlsTrust")}</h2>
      <p className="soft">{t("tlsTrustHint")}</p>
      <Button href={HOME + urlOf("GET /https/root", {})} download>
        {t("tlsDownload")}
      </Button>
      <ul>
        {TRUST_STEPS.map(([system, steps]) => (
          <li key={system}>
            <b>{system}</b> {t(steps)}
          </li>
        ))}
      </ul>
      <div className="soft small" style={{ overflowWrap: "anywhere" }}>
        {t("tlsFingerprint")} <code>{fingerprint}</code>
      </div>
    </div>
  );
}
