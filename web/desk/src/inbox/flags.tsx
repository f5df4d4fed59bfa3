// What needs attention in a conversation: a failed reply, a mention, its deadlines, and whether the visitor is there.

import type { ReactElement } from "react";
import type { Http } from "tandem-client";

import { useDesk } from "../context";
import type { Colour } from "../frame/theme";
import { useWords } from "../orders/words";
import { Mark } from "../parts";

/** The highest priority, which the bot gives to an emergency. */
const URGENT = 9;

interface Props {
  of: Http.Conversation;
  /** In a list: only what is urgent. */
  isBrief?: boolean;
}

export function Flags({ of, isBrief = false }: Props): ReactElement {
  const { person } = useDesk();
  const { t, shortTime } = useWords();
  const flags: [Colour, string][] = [];
  const isOpen = of.state !== "closed";
  const { answer_by, resolve_by, is_answer_late, is_answer_owed, is_resolution_late } = of.service ?? {};
  const needsAnswer = isOpen && (!of.first_answered || is_answer_owed);

  if (isOpen && of.priority === URGENT) flags.push(["talks", t("inboxUrgent")]);
  if (of.is_undelivered) flags.push(["talks", t("inboxUndelivered")]);
  if (of.mentioned?.includes(person.agent)) flags.push(["held", t("inboxMentioned")]);
  if (of.is_spam) flags.push(["away", t(of.is_blocked ? "inboxIsBlocked" : "inboxIsSpam")]);
  if (is_answer_late && (needsAnswer || !isBrief)) flags.push(["talks", t("inboxAnswerLate")]);
  else if (answer_by && needsAnswer) flags.push(["away", t("inboxAnswerBy", { time: shortTime(answer_by) })]);
  if (is_resolution_late && (isOpen || !isBrief)) flags.push(["talks", t("inboxResolutionLate")]);
  else if (resolve_by && isOpen && !(isBrief && needsAnswer && answer_by)) {
    flags.push(["away", t("inboxResolveBy", { time: shortTime(resolve_by) })]);
  }
  if (of.kind === "chat" && isOpen) {
    if (of.visitor_left) flags.push(["away", t("inboxVisitorLeft")]);
    else if (!isBrief) flags.push(["free", t("inboxVisitorHere")]);
  }
  if (of.rating) flags.push([of.rating >= 4 ? "free" : "held", t("inboxRated", { rating: of.rating })]);
  return (
    <span className="row small inbox-flags" data-testid="flags">
      {flags.map(([tone, text]) => (
        <Mark key={text} tone={tone}>
          {text}
        </Mark>
      ))}
      {isBrief &&
        of.labels?.map((label) => (
          <span key={label} className="inbox-label">
            {label}
          </span>
        ))}
    </span>
  );
}
