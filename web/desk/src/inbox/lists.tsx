// The lists of conversations in the node's order, what is due first, and the search.

import { Button, Checkbox, Input, Select } from "antd";
import { useEffect, useState } from "react";
import type { Http } from "tandem-client";

import { useFilters, type Filters } from "../address";
import { Avatar } from "../avatar";
import { ChannelIcon } from "../channel-icon";
import { useColleagues } from "../colleagues";
import { useDesk, useFloor, useNow, useText } from "../context";
import { colour, type Colour } from "../frame/theme";
import { useNames } from "../names";
import { Wrong } from "../orders/parts";
import { useWords } from "../orders/words";
import { Hint, Mark, Vacant, When } from "../parts";
import { roleIn } from "../rights";
import { TabBar } from "../tab-bar";
import { clock } from "../text";
import { inboxLink, show, useKeys, useList, useQueues, useTitles } from "./asking";
import { Bulk, selectionOf, type Selection } from "./bulk";
import { Flags } from "./flags";
import { options } from "./labels";
import { LATE_MS, mediumOf } from "./media";
import { Views, WITHOUT_TAB } from "./views";
import { KINDS, LISTS, STATES } from "./words";

const TONES: Record<Http.ConversationState, Colour> = { flow: "accent", waiting: "held", given: "rings", open: "free", answered: "free", snoozed: "away", closed: "away" };

/** A search has one page of this size. */
const FOUND_MAX = 100;

export function State({ of }: { of: Http.Conversation }) {
  const { t, say } = useWords();
  return of.state === "open" && of.due_since ? <Mark tone="rings">{t("inboxToAnswer")}</Mark> : <Mark tone={TONES[of.state]}>{say(STATES[of.state])}</Mark>;
}

/** How long the customer has waited for an answer, or else when the last word was written. */
export function Due({ of }: { of: Http.Conversation }) {
  const { t } = useText();
  const now = useNow();
  if (!of.due_since || ["closed", "snoozed"].includes(of.state)) return <span className="soft small"><When at={of.last_at} /></span>;
  return <time className="number" title={t("inboxWaits")} style={{ color: colour(now - of.due_since > LATE_MS[mediumOf(of.kind)] ? "talks" : "ink") }}>{clock(now - of.due_since)}</time>;
}

export function Lists({ setup, shown }: { setup: Http.InboxSetup; shown: number }) {
  const { person } = useDesk();
  const [selection, select] = useState<Selection>();
  const { t, say } = useWords();
  const name = useNames();
  const titles = useTitles();
  const queues = useQueues();
  const [filters, setFilters] = useFilters();
  const list = (Object.keys(LISTS) as Http.ConversationList[]).find((list) => list === filters["list"]) ?? (roleIn(person, "conversations") === "agent" ? "mine" : "open");
  const { q = "", channel = "", queue = "", label = "", agent = "", after = "" } = filters;
  const [typed, setTyped] = useState(q);
  useEffect(() => setTyped(q), [q]);
  const filter = (changes: Filters) => setFilters({ after: "", ...changes });
  const { answer, error, again } = useList(list, Object.fromEntries(Object.entries({ q, channel, queue, label, agent, after }).filter(([, value]) => value)));
  const items = answer?.items ?? [];

  const labels = [...new Set([...(setup.labels ?? []), ...items.flatMap((one) => one.labels ?? [])])];
  const active = [channel, queue, label, agent].filter(Boolean).length;
  const [showsFilters, setShowsFilters] = useState(active > 0);
  const hasAgents = list !== "mine" && list !== "waiting";
  const hasFilters = active > 0 || hasAgents || labels.length > 0 || setup.channels.length > 1 || Object.keys(setup.queues).length > 1;
  function toggle(one: Http.Conversation) {
    const { [one.number]: was, ...others } = selection ?? {};
    select(was === undefined ? { ...others, ...selectionOf([one]) } : others);
  }

  function step(by: number) {
    const at = items.findIndex(({ number }) => number === shown);
    const next = items[at < 0 ? 0 : (at + by + items.length) % items.length];
    if (!next) return;
    show(next.number);
    document.getElementById(`conversation-${next.number}`)?.scrollIntoView({ block: "nearest" });
  }
  useKeys({ ArrowDown: () => step(1), ArrowUp: () => step(-1) });

  return (
    <section className="sheet inbox-lists" data-testid="conversations">
      <TabBar
        label={t("inbox")} value={q ? "" : list} onChange={(list) => (setTyped(""), filter({ list, q: "" }))}
        tabs={Object.entries(LISTS).filter(([value]) => WITHOUT_TAB.every((other) => other !== value)).map(([value, pair]) => ({ value: value as Http.ConversationList, label: say(pair) }))}
      />
      <Input.Search allowClear aria-label={t("search")} placeholder={t("inboxSearch")} value={typed} onChange={(event) => setTyped(event.target.value)} onSearch={(text) => filter({ q: text.trim() && text })} />
      <div className="row inbox-tools">
        {hasFilters && <Button size="small" className={active > 0 ? "is-on" : ""} aria-expanded={showsFilters} onClick={() => setShowsFilters(!showsFilters)}>{t("orderFilters")}{active > 0 && ` (${active})`}</Button>}
        <Views filters={{ ...filters, list }} filter={filter} />
        <Button size="small" className={selection ? "is-on" : ""} aria-pressed={Boolean(selection)} onClick={() => select(selection ? undefined : {})}>{t("inboxSelect")}</Button>
      </div>
      {showsFilters && <div className="inbox-filters">
        {(channel || setup.channels.length > 1) && (
          <Select
            allowClear aria-label={t("inboxChannel")} placeholder={t("allChannels")} value={channel || null} options={setup.channels.map((one) => ({ value: one.id, label: name.of(one) }))}
            popupMatchSelectWidth={false} onChange={(channel?: string | null) => filter({ channel: channel ?? "" })}
          />
        )}
        {(queue || Object.keys(setup.queues).length > 1) && (
          <Select
            allowClear aria-label={t("queue")} placeholder={t("allQueues")} value={queue || null} options={queues}
            popupMatchSelectWidth={false} onChange={(queue?: string | null) => filter({ queue: queue ?? "" })}
          />
        )}
        {(label || labels.length > 0) && (
          <Select
            allowClear showSearch aria-label={t("inboxLabel")} placeholder={t("inboxAllLabels")} value={label || null} options={options(labels)}
            popupMatchSelectWidth={false} onChange={(label?: string | null) => filter({ label: label ?? "" })}
          />
        )}
        {(agent || hasAgents) && (
          <AgentFilter agent={agent} choose={(agent) => filter({ agent })} />
        )}
      </div>}
      {selection && <Bulk items={items} selection={selection} select={select} setup={setup} done={again} />}
      <Wrong error={error} />
      <div className="inbox-lines">
        {answer && items.length === 0 && <Vacant title={t("inboxNone")} hint={list === "mine" && !q && <WhyNone />} />}
        <ul>
          {items.map((one) => {
            const isOwn = one.agent === person.agent;
            return (
              <li key={one.number}>
                {selection && <Checkbox aria-label={t("inboxSelectOne", { number: one.number, about: [titles.customer(one), titles.text(one.subject)].filter(Boolean).join(", ") })} checked={one.number in selection} onChange={() => toggle(one)} />}
                <a id={`conversation-${one.number}`} href={inboxLink(one.number)} aria-current={one.number === shown}>
                  <span className="inbox-avatar"><Avatar name={titles.customer(one)} /><ChannelIcon kind={one.kind} /></span>
                  <b className="order-short">{titles.customer(one)}</b>
                  <Due of={one} />
                  <span className="order-short">{[...new Set([one.subject, (!one.first_answered && (one.question || one.first_text)) || one.last_text])].filter(Boolean).map(titles.text).join(" · ")}</span>
                  <span>{isOwn && one.unread > 0 && <b className="count" role="img" aria-label={t("inboxUnread", { count: one.unread })}>{one.unread}</b>}</span>
                  <span className="order-short soft small">
                    <State of={one} /> · {[say(KINDS[one.kind]), one.agent && !isOwn && one.state !== "waiting" ? name("person", one.agent) : one.queue && name("queue", one.queue)].filter(Boolean).join(" · ")}
                  </span>
                  <Flags isBrief of={one} />
                </a>
              </li>
            );
          })}
        </ul>
        {q && items.length >= FOUND_MAX && <Hint>{t("inboxSearchCut", { count: items.length })}</Hint>}
        <div className="row">
          {answer?.next && <Button onClick={() => filter({ after: answer.next! })}>{t("inboxNextPage")}</Button>}
          {after && <Button onClick={() => filter({})}>{t("inboxFirstPage")}</Button>}
        </div>
      </div>
    </section>
  );
}

function WhyNone() {
  const { agents, me } = useFloor();
  return useText().t(agents[me]?.state === "not-ready" ? "inboxNoneAway" : "inboxNoneReady");
}

function AgentFilter({ agent, choose }: { agent: string | undefined; choose: (agent: string) => void }) {
  const { t } = useText();
  const colleagues = useColleagues({ chosen: [agent] });
  return (
    <Select
      allowClear aria-label={t("inboxAgent")} placeholder={t("inboxAllAgents")} value={agent || null} {...colleagues}
      popupMatchSelectWidth={false} onChange={(chosen?: string | null) => choose(chosen ?? "")}
    />
  );
}
