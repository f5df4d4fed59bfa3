// Tries a rule on past conversations, and lists those that it applies to.

import { Button } from "antd";
import { type ReactElement, useState } from "react";
import type { Http } from "tandem-client";

import { linkTo } from "../../address";
import { useText } from "../../context";
import { Wrong } from "../../orders/parts";
import { useWrite } from "../../write";
import { useTitles } from "../asking";

export function Trial({ rule }: { rule: Http.InboxRule }): ReactElement {
  const { t } = useText();
  const titles = useTitles();
  const { isBusy, error, run } = useWrite({ isInline: true });
  const [trial, setTrial] = useState<Http.InboxRuleTrial>();
  return (
    <div data-testid="trial">
      <div className="row">
        <Button
          loading={isBusy}
          onClick={() => run((call) => call("POST /inbox/rule-trials", { json: rule }).then(setTrial))}
        >
          {t("ruleTry")}
        </Button>
        <span role="status">{trial && t("ruleTried", { matched: trial.matched, tried: trial.tried })}</span>
      </div>
      <Wrong error={error} />
      <ul className="inbox-saved">
        {trial?.examples.map((one) => (
          <li key={one.number}>
            <a className="order-short" href={linkTo.conversation(one.number)} target="_blank" rel="noreferrer">
              {[one.number, titles.customer(one), one.subject || one.first_text || one.last_text].join(" · ")}
            </a>
          </li>
        ))}
      </ul>
    </div>
  );
}
