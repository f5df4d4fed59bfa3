// Reads the agent's campaign work for all pages, ends a wrap-up whose result is saved, and shows reminders.

import { App } from "antd";
import { type ReactNode, useEffect } from "react";
import { useLocation } from "react-router";
import type { Http } from "tandem-client";
import { useDesk, useFloor, useNow, useText } from "../../context";
import { ownCall } from "../../floor";
import { useForm } from "../../form";
import { useRead } from "../../read";
import { useShown } from "../../shown";
import { chimes } from "../../sound";
import { useHandoverReason } from "./lead";
import { chosenMatter, useReturnedItem } from "./returned";
import {
  campaignWork,
  dialledCall,
  endedCall,
  type Item,
  isDialledByAgents,
  itemsOf,
  lacksResult,
  leadName,
  useOpenedCallback,
} from "./work";

/** Schedules begin and end without a write. */
const EVERY_MS = 30_000;

/** More than the server lists at a time. */
const CALLS_MAX = 32;

export default function CampaignWatcher(): ReactNode {
  useCampaignWork();
  useEndOfWrapUp();
  useChime();
  const { answer } = useShown(campaignWork);
  const current = answer?.current;
  return (
    <>
      {current?.lead.state === "needs-agent" && !current.call && <HandoverReminder item={current} />}
      {answer && answer.callbacks.length > 0 && <CallbackReminder work={answer} />}
    </>
  );
}

function useCampaignWork(): void {
  const floor = useFloor();
  const { agents, me, offer } = floor;
  const isTalking = agents[me]?.state === "talking";
  const { answer, error, again } = useRead("GET /campaigns/work", {}, { everyMs: EVERY_MS });
  // They are kept over a reload.
  const { value: known, set: setKnown } = useForm<string[]>({ name: "campaign-calls", saved: [] });
  const listed = [...itemsOf(answer), ...(answer?.recent ?? [])].flatMap((item) =>
    item.call && !item.is_returned ? item.call : [],
  );
  const dialled = useShown(dialledCall);
  const added = [...new Set(listed.concat(dialled ?? []))].filter((call) => !known.includes(call));
  const calls = [...added, ...known].slice(0, CALLS_MAX).join();

  // biome-ignore lint/correctness/useExhaustiveDependencies: `setKnown` is new at each render.
  useEffect(() => {
    const ids = calls ? calls.split(",") : [];
    setKnown(ids);
    campaignWork.set({ answer: answer ?? campaignWork.get().answer, error, calls: ids });
  }, [answer, error, calls]);
  // The next person to sign in must not find it.
  useEffect(() => () => campaignWork.set({ calls: [] }), []);

  // The call may be the first news of a lead, and the customer is already on the line.
  const call = offer?.call ?? agents[me]?.call;
  // An agent who is connected first is already talking while the customer's phone rings.
  const phase = ownCall(floor)?.phase;
  // biome-ignore lint/correctness/useExhaustiveDependencies: Each change of the call is a reason to read again.
  useEffect(again, [call, isTalking, phase]);
}

/** A campaign's call that has its result, or needs none because nobody answered, leaves nothing to wrap up. */
function useEndOfWrapUp(): void {
  const desk = useDesk();
  const floor = useFloor();
  const work = useShown(campaignWork);
  const call = endedCall(floor);
  const returned = useReturnedItem(call);
  const isDone = returned?.has_result || (work.answer && call && work.calls.includes(call) && !lacksResult(work, call));
  const state = floor.agents[floor.me]?.state;
  const { isElsewhere } = useShown(desk.lights);
  useEffect(() => {
    if (!call || !isDone || !state || isElsewhere) return;
    if (state !== "wrap-up") desk.closeLast();
    // The queue of a returned call may require a result of its own. After any failure, the bar still has Done.
    else desk.command({ do: "end-wrap-up" }).catch(() => chosenMatter.set({ call, isOtherMatter: true }));
  }, [desk, call, isDone, state, isElsewhere]);
}

/** A phone that answers by itself does not ring, so a tone announces each call that the dialler brings. */
function useChime(): void {
  const desk = useDesk();
  const { answer } = useShown(campaignWork);
  const { agents, me } = useFloor();
  const call = agents[me]?.call;
  const campaign = answer?.campaigns.find(({ number }) => number === answer.current?.lead.campaign);
  const isBrought = campaign && !isDialledByAgents(campaign) && agents[me]?.state !== "wrap-up";
  const announced = isBrought && !answer?.current?.is_returned && answer?.current?.call === call && call;
  useEffect(() => {
    if (announced && desk.isHolder) chimes();
  }, [desk, announced]);
}

function HandoverReminder({ item }: { item: Item }): ReactNode {
  const { t } = useText();
  const { role } = useDesk().person;
  const page = useLocation().pathname.split("/")[1];
  useReminder({
    key: `follow-up-${item.lead.number}`,
    title: t("leadFollowUpFor", { who: leadName(item.lead) }),
    text: useHandoverReason(item),
    // The agent desk shows the lead itself.
    isShown: page ? page !== "desk" : role !== "agent",
  });
  return null;
}

/** Of the earliest callback that can be dialled now. */
function CallbackReminder({ work }: { work: Http.CampaignWork }): ReactNode {
  const now = useNow();
  const opened = useOpenedCallback();
  const due = work.callbacks.find(
    (lead) =>
      lead.due_ms <= now &&
      lead.number !== opened?.lead.number &&
      work.campaigns.some(({ number }) => number === lead.campaign),
  );
  return due && <DueCallback lead={due} />;
}

function DueCallback({ lead }: { lead: Http.CampaignLead }): ReactNode {
  const { t } = useText();
  const title = t("leadCallbackDue", { who: leadName(lead) });
  useReminder({ key: `callback-${lead.number}`, title, text: lead.phone, isShown: true });
  return null;
}

interface Reminder {
  key: string;
  title: string;
  text: string;
  isShown: boolean;
}

/** A notice that stays while its component does, or until it is closed. It sounds once. */
function useReminder({ key, title, text, isShown }: Reminder): void {
  const desk = useDesk();
  const open = useText().t("pages");
  const { notification } = App.useApp();
  useEffect(() => {
    if (!isShown) return;
    const description = (
      <>
        <div>{text}</div>
        <a href="#/desk">{open}</a>
      </>
    );
    notification.open({ key, title, description, role: "status", duration: 0 });
    return () => notification.destroy(key);
  }, [notification, key, title, text, open, isShown]);
  useEffect(() => {
    if (!desk.isHolder) return;
    chimes();
    if (document.hidden && window.Notification?.permission === "granted") new Notification(title, { tag: key });
  }, [desk, key, title]);
}
