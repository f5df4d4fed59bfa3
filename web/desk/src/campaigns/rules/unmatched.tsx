// Warns managers of the opt-outs that flows took from callers without a usable number.

import { Alert, Button, Input, Popconfirm } from "antd";
import { type ReactElement, type ReactNode, useState } from "react";
import type { Http } from "tandem-client";
import { linkTo } from "../../address";
import { useText } from "../../context";
import { Wrong } from "../../orders/parts";
import { When } from "../../parts";
import { useRead } from "../../read";
import { useWrite } from "../../write";
import { purposeKey } from "./purposes";

/** The next ones appear as these are dealt with. */
const SHOWN_MAX = 5;

export function UnmatchedOptOuts(): ReactNode {
  const { t } = useText();
  const items = useRead("GET /campaigns/opt-outs", {}).answer?.items ?? [];
  const description = (
    <div className="stack">
      {t("ruleUnmatchedHelp")}
      {items.slice(0, SHOWN_MAX).map((item) => (
        <Request key={item.call} item={item} />
      ))}
    </div>
  );
  return items.length > 0 && <Alert type="warning" showIcon title={t("ruleUnmatched")} description={description} />;
}

function Request({ item: { call, at_ms, purpose } }: { item: Http.UnmatchedOptOut }): ReactElement {
  const { t } = useText();
  const [phone, setPhone] = useState("");
  const { run, isBusy, error } = useWrite({ isInline: true });
  const resolve = (json: { phone?: string }): Promise<boolean> =>
    run((send) => send("POST /campaigns/opt-outs/{id}", { path: { id: call }, json }));
  return (
    <div className="row">
      <a href={linkTo.call(call)}>
        <When at={at_ms} /> · {t(purposeKey(purpose))}
      </a>
      <div>
        <Input
          aria-label={t("ruleCallerNumber")}
          placeholder={t("ruleCallerNumber")}
          value={phone}
          onChange={({ target }) => setPhone(target.value)}
        />
      </div>
      <Button disabled={isBusy || !phone.trim()} onClick={() => resolve({ phone })}>
        {t("ruleRecord")}
      </Button>
      <Popconfirm title={t("ruleDismissAsk")} onConfirm={() => resolve({})}>
        <Button disabled={isBusy}>{t("dismiss")}</Button>
      </Popconfirm>
      <Wrong error={error} />
    </div>
  );
}
