// Where automatic notifications reach a customer. An agent opts them out or in on their behalf.

import { Button } from "antd";
import type { ReactElement } from "react";
import type { Http } from "tandem-client";

import { useDesk, useText } from "../context";
import { useInboxSetup } from "../inbox/asking";
import { useWork } from "../orders/asking";
import { Wrong } from "../orders/parts";
import { Hint, Mark, Sheet } from "../parts";
import { refresh, useGet } from "../query";
import { customerPath } from "./links";

export function OptOuts({ id }: { id: string }): ReactElement {
  const { api } = useDesk();
  const { t } = useText();
  const channels = useInboxSetup()?.channels;
  const path = `${customerPath(id)}/opt-outs`;
  const { answer, error } = useGet<Http.OptOut[]>(path);
  const work = useWork();

  function row({ channel, address, opted_out }: Http.OptOut): ReactElement {
    const name = channels?.find((one) => one.id === channel)?.name || channel;
    const action = t(opted_out ? "optIn" : "optOut");
    const json = { channel, address, opted_out: !opted_out };
    const toggle = (): void => work.does(() => api.ask(path, { method: "PUT", json }).then(() => refresh(path)));
    return (
      <li key={`${channel} ${address}`}>
        <div>
          {name} <span className="soft">{address}</span>
          <div className="small">
            <Mark tone={opted_out ? "held" : "free"}>{t(opted_out ? "optedOut" : "optedIn")}</Mark>
          </div>
        </div>
        <Button size="small" aria-label={`${action} ${name} ${address}`} onClick={toggle}>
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
