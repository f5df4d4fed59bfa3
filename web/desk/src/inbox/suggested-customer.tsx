// Names the customer whom a conversation's unconfirmed details suggest, and lets the agent confirm the link.

import { Button } from "antd";
import type { ReactElement } from "react";
import type { CustomerView, Http } from "tandem-client";

import { useText } from "../context";
import { useHistory } from "../customers/history";
import { customerPath } from "../customers/links";
import { useWork } from "../orders/asking";
import { Wrong } from "../orders/parts";
import { useGet } from "../query";
import { useAct } from "./asking";

interface Props {
  conversation: Http.Conversation;
  confirmed: () => void;
}

export function SuggestedCustomer({ conversation, confirmed }: Props): ReactElement | null {
  const { t } = useText();
  const act = useAct();
  const { isBusy, error, does } = useWork();
  const { number, who } = conversation;
  const history = useHistory(who.customer ? undefined : { conversation: String(number) }).answer;
  const id = history?.is_suggested ? history.who.customer : undefined;
  const record = useGet<CustomerView>(id ? customerPath(id) : undefined).answer;
  if (!id) return null;

  function confirm(customer: string): void {
    does(async () => {
      // Without a name, the conversation gets the one in the customer's record.
      await act(number, { verb: "identify", who: { ...who, name: null, customer } });
      confirmed();
    });
  }

  return (
    <div data-testid="suggested-customer">
      <p>{t("inboxSuggested", { name: record?.name ?? history?.who.name ?? id })}</p>
      <p>
        <Button size="small" loading={isBusy} onClick={() => confirm(id)}>
          {t("inboxConfirmCustomer")}
        </Button>
      </p>
      <Wrong error={error} />
    </div>
  );
}
