// A waiting conversation as a row of the live floor: it can be opened and moved, as a waiting call can.

import { Button, Dropdown } from "antd";
import { memo, type NamedExoticComponent } from "react";
import type { Http } from "tandem-client";

import { linkTo } from "../address";
import { ChannelIcon } from "../channel-icon";
import { useNames } from "../names";
import { useWords } from "../orders/words";
import { useWrite } from "../write";
import { act, customerLink, useQueues, useTitles } from "./asking";
import { Due } from "./lists";
import { KINDS } from "./words";

interface Props {
  conversation: Http.Conversation;
}

export const WaitingConversation: NamedExoticComponent<Props> = memo(function WaitingConversation(props: Props) {
  const { conversation } = props;
  const { number, queue, kind, subject, question, first_text, last_text } = conversation;
  const { t, say } = useWords();
  const name = useNames();
  const titles = useTitles();
  const { run } = useWrite();
  const who = titles.customer(conversation);
  const items = useQueues().flatMap(({ value: key, label }) => (key === queue ? [] : [{ key, label }]));

  function move({ key }: { key: string }): void {
    void run((call) => act(call, number, { verb: "move", queue: key }));
  }
  return (
    <li>
      <Due of={conversation} />
      <b>
        <ChannelIcon kind={kind} />
        <a href={customerLink(conversation) ?? linkTo.conversation(number)}>{who}</a>
      </b>
      <div className="soft order-short">
        {[queue && name("queue", queue), say(KINDS[kind]), subject || question || first_text || titles.text(last_text)]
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
