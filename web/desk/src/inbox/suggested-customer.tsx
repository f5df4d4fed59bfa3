// Names the customer whom a conversation's unconfirmed details suggest, and lets the agent confirm the link.

import { Button } from "antd";
import type { ReactElement } from "react";
import type { Http } from "tandem-client";

import { useText } from "../context";
import { useHistory } from "../customers/history";
import { useRead } from "../read";
import { useWrite } from "../write";
import { act } from "./asking";

export function SuggestedCustomer({ conversation }: { conversation: Http.Conversation }): ReactElement | null {
  const { t } = useText();
  const { isBusy, run } = useWrite();
  const { number, who } = conversation;
  const history = useHistory(who.customer ? undefined : { conversation: String(number) }).answer;
  const id = history?.is_suggested ? history.who.customer : undefined;
  const record = useRead("GET /customers/{id}", id ? { path: { id } } : undefined).answer;
  if (!id) return null;

  function confirm(customer: string): void {
    // Without a name, the conversation gets the one in the customer's record.
    void run((call) => act(call, number, { verb: "identify", who: { ...who, name: null, customer } }));
  }

  return (
    <div data-testid="suggested-customer">
      <p>{t("inboxSuggested", { name: record?.name ?? history?.who.name ?? "…" })}</p>
      <p>
        <Button size="small" loading={isBusy} onClick={() => confirm(id)}>
          {t("inboxConfirmCustomer")}
        </Button>
      </p>
    </div>
  );
}
