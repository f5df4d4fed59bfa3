// A waiting conversation as a row of the live floor: it can be opened and moved, as a waiting call can.

import { App, Button, Dropdown } from "antd";
import { memo, type NamedExoticComponent } from "react";
import type { Http } from "tandem-client";

import { linkTo } from "../address";
import { ChannelIcon } from "../channel-icon";
import { wrong } from "../desk";
import { useWords } from "../orders/words";
import { customerLink, useAct, useNames } from "./asking";
import { Due } from "./lists";
import { KINDS } from "./words";

interface Props {
  conversation: Http.Conversation;
}

export const WaitingConversation: NamedExoticComponent<Props> = memo(function WaitingConversation(props: Props) {
  const { conversation } = props;
  const { number, queue, kind, subject, question, first_text, last_text } = conversation;
  const { t, say } = useWords();
  const { message } = App.useApp();
  const names = useNames();
  const act = useAct();
  const who = names.customer(conversation);
  const items = Object.entries(names.queues).flatMap(([key, label]) => (key === queue ? [] : [{ key, label }]));

  function move({ key }: { key: string }): void {
    act(number, { verb: "move", queue: key }).catch((error: unknown) => void message.error(wrong(error)));
  }
  return (
    <li>
      <Due of={conversation} />
      <b>
        <ChannelIcon kind={kind} />
        <a href={customerLink(conversation) ?? linkTo.conversation(number)}>{who}</a>
      </b>
      <div className="soft order-short">
        {[queue && names.queue(queue), say(KINDS[kind]), subject || question || first_text || names.text(last_text)]
          .filter(Boolean)
          .join(" · ")}
      </div>
      <div className="row">
        <Button size="small" aria-label={`${t("floorOpen")}: ${who}`} href={linkTo.conversation(number)}>
          {t("floorOpen")}
        </Button>
        <Dropdown autoFocus trigger={["click"]} menu={{ items, onClick: move }}>
          <Button size="small" aria-label={`${t("move")}: ${who}`} disabled={items.length === 0}>
            {t("move")}
          </Button>
        </Dropdown>
      </div>
    </li>
  );
});
