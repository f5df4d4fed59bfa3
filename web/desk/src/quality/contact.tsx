// One contact on one page: its recording, transcript and timeline or its messages, beside its findings and its review.

import "../calls/calls.css";

import { Button, Spin } from "antd";
import { type ReactElement, type ReactNode, type RefObject, useEffect, useRef, useState } from "react";
import type { Http } from "tandem-client";

import { linkTo } from "../address";
import { Details } from "../calls/details";
import { Recording, type Remote } from "../calls/recording";
import { useText } from "../context";
import { Wrong } from "../orders/parts";
import { Head, Sheet, When } from "../parts";
import { useRead } from "../read";
import { linkToContact } from "../reports/builder/contacts";
import { clock } from "../text";
import { type Choices, KINDS } from "./api";
import { Begin } from "./begin";
import { FindingList } from "./findings";
import { ReviewMark, Score } from "./parts";
import { ReviewForm } from "./review";

/** Playing begins this much before the evidence. */
const LEAD_MS = 1_500;

/** The moments of a contact, in Unix milliseconds: in its recording, or among its messages. */
export interface Moments {
  /** Plays from there, or shows the message. */
  show: ((at: number) => void) | undefined;
  /** Where the player is, or the message that was chosen. */
  current: () => number | undefined;
  name: (at: number) => string;
}

interface Props {
  kind: Http.ContactKind;
  id: string;
  choices: Choices;
  title?: string;
  review?: (moments: Moments, others: Http.QualityReview[], agents: string[]) => ReactNode;
}

export function ContactPage({ kind, id, choices, title, review }: Props): ReactElement {
  const { t } = useText();
  const { answer: contact, error } = useRead("GET /quality/contacts/{kind}/{id}", { path: { kind, id } });
  const remote = useRef<Remote>({});
  const [chosen, choose] = useState<number>();
  const from = contact?.recorded_from ?? contact?.began ?? 0;
  const play = (at: number): void => remote.current.playFrom?.(Math.max(0, at - from - LEAD_MS));
  const moments: Moments =
    kind === "call"
      ? {
          show: contact?.recorded_from ? play : undefined,
          current: () => (remote.current.playingMs ? from + Math.round(remote.current.playingMs) : undefined),
          name: (at) => (contact ? clock(at - from) : ""),
        }
      : { show: contact && choose, current: () => chosen, name: (at) => new Date(at).toTimeString().slice(0, 5) };
  const named = t(KINDS[kind]);
  const link = kind === "call" ? undefined : linkToContact(kind, id);
  return (
    <div className="staff-page">
      <Head title={title ?? named}>
        <Button href="#/quality">{t("qaBack")}</Button>
      </Head>
      <div className="columns">
        <Sheet title={link && <a href={link}>{`${named} ${id}`}</a>}>
          <Wrong error={error} />
          {!contact && !error && <Spin />}
          {contact && kind === "call" && <Call id={id} contact={contact} remote={remote} />}
          {contact && kind !== "call" && (
            <Messages contact={contact} choices={choices} chosen={chosen} choose={choose} />
          )}
          {contact?.has_gaps && <p className="notice">{t("qaHasGaps")}</p>}
          {contact && !contact.has_text && !contact.has_gaps && <p className="soft">{t("qaNoText")}</p>}
        </Sheet>
        <div className="stack">
          {Boolean(contact?.findings.length) && (
            <FindingList findings={contact?.findings ?? []} choices={choices} moments={moments} />
          )}
          {review?.(moments, contact?.reviews ?? [], contact?.agents ?? [])}
          {contact && (!review || choices.isReviewer) && (
            <Sheet title={t("qaReviews")}>
              <ul className="staff-items">
                {contact.reviews.map((one) => (
                  <li key={one.number}>
                    <div className="row">
                      <a className="staff-link" href={linkTo.review(one.number)}>
                        {t("qaReviewNumber", { number: one.number })}
                      </a>
                      {choices.nameOf(one.reviewer)}
                      <ReviewMark review={one} />
                      <Score review={one} />
                    </div>
                  </li>
                ))}
              </ul>
              {choices.isReviewer && <Begin kind={kind} id={id} contact={contact} choices={choices} />}
            </Sheet>
          )}
        </div>
      </div>
    </div>
  );
}

export function ReviewPage({ number, choices }: { number: number; choices: Choices }): ReactElement {
  const { t } = useText();
  const { answer: detail, error } = useRead("GET /quality/reviews/{review}", { path: { review: number } });
  const title = t("qaReviewNumber", { number });
  if (!detail) {
    return (
      <>
        <Head title={title} />
        {error ? <Wrong error={error} /> : <Spin />}
      </>
    );
  }
  return (
    <ContactPage
      kind={detail.review.kind}
      id={detail.review.contact}
      choices={choices}
      title={title}
      review={(moments, others, agents) => (
        <ReviewForm detail={detail} others={others} agents={agents} choices={choices} moments={moments} />
      )}
    />
  );
}

interface CallProps {
  id: string;
  contact: Http.InspectedContact;
  remote: RefObject<Remote>;
}

function Call({ id, contact, remote }: CallProps): ReactElement {
  const { t } = useText();
  const { answer, error } = useRead("GET /cdrs", contact.ended ? { query: { call: id } } : undefined);
  const call = answer?.items[0];
  if (call) return <Details call={call} tellsAll={false} remote={remote} />;
  if (contact.ended) return answer || error ? <Wrong error={error ?? t("callMissing")} /> : <Spin />;
  return (
    <>
      <p>
        <a href="#/floor">{t("qaCallLive")}</a>
      </p>
      <Recording id={id} showsTranscript />
    </>
  );
}

interface MessagesProps {
  contact: Http.InspectedContact;
  choices: Choices;
  chosen: number | undefined;
  choose: (at: number | undefined) => void;
}

function Messages({ contact, choices, chosen, choose }: MessagesProps): ReactElement {
  const { t } = useText();
  const list = useRef<HTMLOListElement>(null);
  useEffect(() => {
    if (chosen) list.current?.querySelector("[aria-current=true]")?.scrollIntoView({ block: "center" });
  }, [chosen]);
  return (
    <ol ref={list} className="staff-items">
      {contact.lines.map(({ from, agent, text }) => (
        <li key={`${from} ${agent} ${text}`} aria-current={from === chosen}>
          <div className="row">
            <b>{agent ? choices.nameOf(agent) : t("customer")}</b>
            <button
              type="button"
              className="staff-link small"
              title={t("qaChooseMessage")}
              onClick={() => choose(from === chosen ? undefined : from)}
            >
              <When at={from} />
            </button>
          </div>
          <div className="staff-text" dir="auto">
            {text}
          </div>
        </li>
      ))}
    </ol>
  );
}
