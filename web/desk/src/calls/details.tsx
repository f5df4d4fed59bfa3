// One call that is over: what it came to, how it sounded, where its time went, and what was said before.

import type { CSSProperties, RefObject } from "react";
import type { Http, Outcome } from "tandem-client";

import { linkTo } from "../address";
import { useDesk, useText } from "../context";
import { CallLink, useLinkCall } from "../customers/call-link";
import { History } from "../customers/history";
import { isTraceable } from "../customers/links";
import { CallAudioQuality } from "../diagnostics/audio-quality";
import { SipTrace } from "../diagnostics/sip-trace";
import { Verstat } from "../diagnostics/verstat";
import { colour, type Colour } from "../frame/theme";
import { useNames } from "../names";
import { Mark, When } from "../parts";
import { useRead } from "../read";
import { isAtLeast } from "../rights";
import { clock, type Key } from "../text";
import { Dialogue } from "../transcripts/dialogue";
import { CallerLink } from "./caller-link";
import { failureCodes, failureHint, outcomeKey, partyOf } from "./outcome";
import { Recording, type Remote } from "./recording";
import { Results } from "./results";
import { timeline } from "./timeline";
import { why } from "./why";

const WELL: Outcome[] = ["answered", "ivr-completed", "left-message"];
export const toneOf = (outcome: Outcome): Colour => (WELL.includes(outcome) ? "free" : outcome === "abandoned" ? "held" : "away");

const KINDS: Record<string, { tone: Colour; text: Key }> = {
  ivr: { tone: "accent", text: "inFlow" }, queue: { tone: "held", text: "inQueue" }, ringing: { tone: "rings", text: "beingConnected" },
  dialling: { tone: "rings", text: "diallingWith" },
  talk: { tone: "free", text: "talksWith" }, park: { tone: "away", text: "inPark" }, echo: { tone: "away", text: "p_echo" },
};

/** The centre's own flows, by the beginning of their names. The first that fits is taken. */
const BUILT_IN: [string, Key][] = [
  ["built-in:voicemail-menu", "heardVoicemail"], ["built-in:voicemail", "inPersonalVoicemail"],
  ...["ready", "paused", "signed_out", "sign_in_first", "no_call", "no_messages", "no_more_messages", "forwarded", "not_forwarded", "cannot_forward"].map((name): [string, Key] => [`announcement:${name}`, "answeredPhoneCode"]),
  ["announcement:", "toldWhyCallEnds"],
];

export function Details({ call, tellsAll, remote }: { call: Http.CdrView; tellsAll: boolean; remote?: RefObject<Remote> }) {
  const { t } = useText();
  const name = useNames();
  const { number } = partyOf(call);
  const knowsCaller = isAtLeast(useDesk().person, "agent", "customers") && !number.startsWith("erased-");
  const { answer: story } = useRead("GET /calls/{id}/story", tellsAll ? { path: { id: call.call } } : undefined);
  const linked = useRead("GET /calls/{id}/customer", knowsCaller ? { path: { id: call.call } } : undefined).answer;
  const known = linked?.customer;
  const link = useLinkCall(call.call);

  const lostAgent = call.variables?.["cut_off_from"];
  const hint = call.failure && failureHint(call.failure);
  return (
    <div className="details">
      <h2>{known ? <a className="caller-link" href={linkTo.customer(known.id)}>{known.name} ({isTraceable(number) ? number : t("hidden")})</a> : <CallerLink caller={partyOf(call)} call={call.call} />}</h2>
      {linked && !remote && <CallLink number={number} known={linked} link={link} />}
      <div className="row">
        <Mark tone={toneOf(call.outcome)}>{t(outcomeKey(call))}</Mark>
        {call.failure && <span className="soft">{failureCodes(call.failure)}</span>}
        <Verstat variables={call.variables} />
        <When at={call.arrived} /><span className="soft">{t(call.direction)}</span>
      </div>
      {hint && <p>{t(hint)}</p>}
      <Results results={call.results} usual={call.agent} className="quote" />
      <Dialogue variables={call.variables} />
      {call.recording && <Recording key={call.recording} id={call.recording} showsTranscript {...(remote && { remote })} />}
      <section>
        <h3>{t("story")}</h3>
        <Track call={call} />
        <ol className="call-steps">
          {timeline(call).map((segment, place) => {
            const kind = KINDS[segment.kind];
            const whom = segment.with ?? "";
            const builtIn = segment.kind === "talk" && !whom ? "talksOutside" : BUILT_IN.find(([name]) => whom.startsWith(name))?.[1];
            return (
              <li key={place} style={{ "--tone": colour(kind?.tone ?? "away") } as CSSProperties}>
                <span className="number soft">+{clock(segment.began - call.arrived)}</span>
                <b>{builtIn ? t(builtIn) : kind ? t(kind.text, { with: name(segment.kind === "ivr" ? "flow" : segment.kind === "queue" ? "queue" : "number", whom) }) : segment.kind}</b>
                <span className="number">{clock(lasted(segment, call))}{segment.held_ms > 0 && ` (${t("callHeld", { time: clock(segment.held_ms) })})`}</span>
              </li>
            );
          })}
        </ol>
        {lostAgent && <p>{t("callAgentLost", { who: name("person", lostAgent) })}</p>}
        {call.cause === "lost" && <p>{t("callEndedLost")}</p>}
        {call.takeovers ? <p className="soft">{t("callTakeovers", { count: call.takeovers })}</p> : null}
        {story && (
          <details>
            <summary>{t("everyStep")}</summary>
            <ol className="call-steps" lang="en">
              {story.steps.map((step, place) => (
                <li key={place}><span className="number soft">+{clock(step.at - call.arrived)}</span><div>{step.what}<div className="soft small">{why(step.why)}</div></div></li>
              ))}
            </ol>
          </details>
        )}
        {!remote && <CallAudioQuality call={call} />}
        <SipTrace key={call.call} call={call.call} />
      </section>
      {linked && !remote && (known || (isTraceable(number) && (linked.link ?? "shared") === "shared")) && <History of={known ? { customer: known.id } : { phone: number }} besideCall={call.call} />}
    </div>
  );
}

const lasted = (segment: Http.SegmentView, call: Http.CdrView) => (segment.ended ?? call.ended) - segment.began;

/** The time of a call in one line, each part as long as it lasted. */
function Track({ call }: { call: Http.CdrView }) {
  return (
    <div className="track" aria-hidden>
      {timeline(call).map((segment, place) => (
        <span key={place} style={{ flexGrow: Math.max(1, lasted(segment, call)), background: colour(KINDS[segment.kind]?.tone ?? "away") }} />
      ))}
    </div>
  );
}
