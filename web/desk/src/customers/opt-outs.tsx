// Where automatic notifications reach a customer. An agent opts them out or in on their behalf.

import { Button } from "antd";
import type { ReactElement } from "react";
import type { Http } from "tandem-client";

import { useText } from "../context";
import { useNames } from "../names";
import { Wrong } from "../orders/parts";
import { Hint, Mark, Sheet } from "../parts";
import { useRead } from "../read";
import { useWrite } from "../write";

export function OptOuts({ id }: { id: string }): ReactElement {
  const { t } = useText();
  const named = useNames();
  const { answer, error } = useRead("GET /customers/{id}/opt-outs", { path: { id } });
  const work = useWrite({ isInline: true });

  function row({ channel, address, opted_out }: Http.OptOut): ReactElement {
    const name = named("channel", channel);
    const action = t(opted_out ? "optIn" : "optOut");
    const json = { channel, address, opted_out: !opted_out };
    const toggle = (): void => void work.run((call) => call("PUT /customers/{id}/opt-outs", { path: { id }, json }));
    return (
      <li key={`${channel} ${address}`}>
        <div>
          {name} <span className="soft">{address}</span>
          <div className="small">
            <Mark tone={opted_out ? "held" : "free"}>{t(opted_out ? "optedOut" : "optedIn")}</Mark>
          </div>
        </div>
        <Button size="small" disabled={work.isBusy} aria-label={`${action} ${name} ${address}`} onClick={toggle}>
          {action}
        </Button>
      </li>
    );
  }

  return (
    <Sheet title={t("optOuts")} data-testid="opt-outs">
      <ul className="customer-lines">{answer?.map(row)}</ul>
      {answer && <Hint>{t(answer.length > 0 ? "optOutsHint" : "optOutsNone")}</Hint>}
      <Wrong error={work.error ?? error} />
    </Sheet>
  );
}
