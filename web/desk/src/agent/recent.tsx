// The agent's own calls of today, and what they came to.

import { useEffect, useMemo } from "react";
import type { Http } from "tandem-client";

import { linkTo } from "../address";
import { outcomeKey } from "../calls/outcome";
import { Results } from "../calls/results";
import { ChannelIcon } from "../channel-icon";
import { useDesk, useFloor, useText } from "../context";
import { isTraceable, linkToCaller } from "../customers/links";
import { useShown } from "../desk";
import { useNames } from "../names";
import { Hint, Sheet, When } from "../parts";
import { useRead } from "../read";
import { apart, clock } from "../text";
import { Callable } from "./callable";

const SHOWN = 8;

/** The record of a call is there a moment after its end. One's own does not wait for the pause of a busy centre. */
const RECORDED_MS = 1_000;

/** Of a transferred call, only this agent's part. */
function ownTalkMs(call: Http.CdrView, agent: string): number {
  const own = call.segments.filter((segment) => segment.kind === "talk" && segment.with === agent);
  if (own.length === 0) return call.talk_ms;
  return own.reduce((sum, segment) => sum + (segment.ended ?? call.ended) - segment.began - segment.held_ms, 0);
}

export function Recent() {
  const { notes, person } = useDesk();
  const { t } = useText();
  const { last } = useFloor();
  const said = Object.values(useShown(notes.all)).map(({ kept }) => kept.result + kept.text).join();
  const nameOf = useNames();
  // Supervisors may see everybody's: these are their own.
  const today = { from: new Date().setHours(0, 0, 0, 0), where: JSON.stringify({ agent: person.agent }) };
  // The whole day is read once, for the sums. After each call, only the latest ones are.
  const day = useRead("GET /cdrs", { query: { ...today, limit: 1_000 } }, { isFrozen: true });
  const { answer, error, again } = useRead("GET /cdrs", { query: { ...today, limit: SHOWN } });
  const talks = useMemo(() => new Map<string, number>(), [today.from]);
  for (const call of [...(day.answer?.items ?? []), ...(answer?.items ?? [])]) talks.set(call.call, ownTalkMs(call, person.agent));
  const calls = (answer?.items ?? []).map((call) => ({ ...call, talk_ms: ownTalkMs(call, person.agent) }));

  useEffect(() => {
    const timer = setTimeout(again, RECORDED_MS);
    return () => clearTimeout(timer);
  }, [last?.call.id, said]);

  const talked = [...talks.values()].filter((ms) => ms > 0);
  return (
    <Sheet title={t("oneself")} extra={talked.length > 0 && <span className="soft">{t("ownFigures", { count: talked.length, talk: clock(talked.reduce((sum, ms) => sum + ms, 0)) })}</span>} data-testid="own-calls">
      {(error ?? day.error) && <Hint>{error ?? day.error}</Hint>}
      {answer && calls.length === 0 && <Hint>{t("noCallsToday")}</Hint>}
      <ul className="desk-lines">
        {calls.map((call) => {
          const number = call.direction === "inbound" ? call.from.number : call.to;
          const name = call.customer?.name ?? (call.direction === "inbound" ? call.from.name : nameOf("number", number));
          const own = call.results?.find(({ agent }) => agent === person.agent);
          return (
            <li key={call.call}>
              <div className="desk-line">
                <span>
                  <ChannelIcon kind={call.direction === "inbound" ? "inbound" : "outbound"} />
                  <a href={linkTo.call(call.call)}><When at={call.arrived} /></a> <Callable number={number} name={name ?? undefined} isAsDialled={call.direction === "outbound"} />{" "}
                  {isTraceable(number) && /\d/.test(number) ? <a href={linkToCaller(number, call.call)}>{name && name !== number ? name : t("customer")}</a> : name !== number && name && apart(name)}
                </span>
                <span className="soft">{nameOf.result(own?.disposition, own?.queue) || t(outcomeKey(call))} <span className="number">{clock(call.talk_ms)}</span></span>
              </div>
              <Results results={call.results} usual={person.agent} omitsUsual className="desk-said" />
            </li>
          );
        })}
      </ul>
    </Sheet>
  );
}
