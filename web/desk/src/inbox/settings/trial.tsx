// Tries a rule on past conversations, and lists those that it applies to.

import { Button } from "antd";
import { type ReactElement, useState } from "react";
import type { Http } from "tandem-client";

import { linkTo } from "../../address";
import { useDesk, useText } from "../../context";
import { useWork } from "../../orders/asking";
import { Wrong } from "../../orders/parts";
import { useNames } from "../asking";

export function Trial({ rule }: { rule: Http.InboxRule }): ReactElement {
  const { api } = useDesk();
  const { t } = useText();
  const names = useNames();
  const { isBusy, error, does } = useWork();
  const [trial, setTrial] = useState<Http.InboxRuleTrial>();

  async function run(): Promise<void> {
    setTrial(await api.ask<Http.InboxRuleTrial>("/api/v1/inbox/rule-trials", { method: "POST", json: rule }));
  }
  return (
    <div data-testid="trial">
      <div className="row">
        <Button loading={isBusy} onClick={() => does(run)}>
          {t("ruleTry")}
        </Button>
        <span role="status">{trial && t("ruleTried", { matched: trial.matched, tried: trial.tried })}</span>
      </div>
      <Wrong error={error} />
      <ul className="inbox-saved">
        {trial?.examples.map((one) => (
          <li key={one.number}>
            <a className="order-short" href={linkTo.conversation(one.number)} target="_blank" rel="noreferrer">
              {[one.number, names.customer(one), one.subject || one.first_text || one.last_text].join(" · ")}
            </a>
          </li>
        ))}
      </ul>
    </div>
  );
}
