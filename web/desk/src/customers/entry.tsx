// One call, conversation, work order or campaign's attempt in a customer's timeline.

import "./entry.css";

import type { ReactElement } from "react";
import type { Http } from "tandem-client";

import { linkTo } from "../address";
import { BOT_TASK, statusWords } from "../bot/words";
import { useModule } from "../branding";
import { outcomeKey } from "../calls/outcome";
import { Recording } from "../calls/recording";
import { Results } from "../calls/results";
import { campaignWords } from "../campaigns/timeline";
import { ChannelIcon } from "../channel-icon";
import { useDesk } from "../context";
import { KINDS, STATES } from "../inbox/words";
import { useNames } from "../names";
import { STATES as ORDER_STATES, useWords } from "../orders/words";
import { When } from "../parts";

export type Item = Http.TimelineItem;

export function itemKey({ kind, id }: Pick<Item, "kind" | "id">): string {
  return `${kind} ${id}`;
}

/** Leaves out the items of modules that the centre has switched off. */
export function useIsShown(): (item: Item) => boolean {
  const hasOrders = useModule("orders");
  const hasCampaigns = useModule("campaigns");
  return ({ kind, state }) => (kind === "order" ? hasOrders : hasCampaigns || !campaignWords(kind, state));
}

export function Entry({ item }: { item: Item }): ReactElement {
  const { person } = useDesk();
  const { t, say, content } = useWords();
  const name = useNames();
  const { kind, id, category, state, agent, queue } = item;

  function describe(): [title: string, state: string, href: string | undefined] {
    if (kind === "order")
      return [t("timelineOrder", { number: id }), say(ORDER_STATES[state as Http.OrderState]), linkTo.order(id)];
    if (kind === "conversation") {
      const title = `${say(KINDS[category as Http.ChannelKind])} ${id}`;
      return [title, say(STATES[state as Http.ConversationState]), linkTo.conversation(id)];
    }
    if (kind === "review") return [t("qaReviewNumber", { number: id }), item.disposition ?? "", linkTo.review(id)];
    if (kind === "bot-task") return [say(BOT_TASK), say(statusWords(state)), undefined];
    // Agents may open only their own calls.
    const mayOpen = person.role !== "agent" || agent === person.agent;
    const ofCampaign = campaignWords(kind, state);
    if (ofCampaign) {
      const hasCall = kind === "campaign-attempt" && mayOpen;
      return [say(ofCampaign[0]), item.disposition ?? say(ofCampaign[1]), hasCall ? linkTo.call(id) : undefined];
    }
    if (kind !== "call") return [`${kind} ${id}`, state, undefined];
    const outcome = t(outcomeKey({ outcome: state, direction: category, failure: item.failure }));
    const title = t(category === "outbound" ? "timelineOutbound" : "timelineInbound");
    // An archived call that cannot be read has only its last result.
    const own = item.results ? item.results.find((of) => of.agent === agent) : item;
    return [title, name.result(own?.disposition, own?.queue) || outcome, mayOpen ? linkTo.call(id) : undefined];
  }

  const [title, status, href] = describe();
  const handlers = [kind !== "order" && name("queue", queue), name("person", agent)];
  return (
    <li data-kind={kind}>
      <div className="timeline-title">
        <b>
          {kind === "conversation" && <ChannelIcon kind={category as Http.ChannelKind} />}
          {(kind === "call" || kind === "order") && <ChannelIcon kind={kind} />}
          {href ? <a href={href}>{title}</a> : title}
        </b>
        <span>{status}</span>
      </div>
      <div className="soft small">
        <When at={item.at} />
        {handlers.map((name) => (name ? ` · ${name}` : "")).join("")}
        {item.link === "inferred" && ` · ${t("linkInferred")}`}
      </div>
      <Results results={item.results} usual={agent} omitsUsual />
      {item.text && !item.results && <p>{content(item.note ?? item.text)}</p>}
      {item.recordings.map((recording) => (
        <Recording key={recording} id={recording} />
      ))}
    </li>
  );
}
