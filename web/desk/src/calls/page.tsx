// Calls in progress, which supervisors can end, and ended calls with their filters. `#/calls/ID` opens one.

import "./calls.css";

import { Button, Drawer, Spin } from "antd";
import { type MouseEvent, type ReactElement, useState } from "react";
import { useLocation, useNavigate } from "react-router";
import type { Http } from "tandem-client";

import { linkTo, useFilters, usePathParts } from "../address";
import { Avatar } from "../avatar";
import { useModule } from "../branding";
import { ChannelIcon } from "../channel-icon";
import { useDesk, useFloor, useText } from "../context";
import { isTraceable } from "../customers/links";
import { More } from "../customers/more";
import { EndCall } from "../end-call";
import { ExportButton } from "../export-button";
import type { Call } from "../floor";
import { isTelephoneNumber } from "../house";
import { useNames } from "../names";
import { Wrong } from "../orders/parts";
import { Head, Mark, Sheet, Since, Vacant, When, Who } from "../parts";
import { usePagedRead, useRead } from "../read";
import { isAtLeast, roleIn } from "../rights";
import { clock, keyOf } from "../text";
import { CallerLink } from "./caller-link";
import { Details, toneOf } from "./details";
import { FilterBar } from "./filter-bar";
import { conditionOf } from "./filters";
import { outcomeKey, partyOf } from "./outcome";
import { Results } from "./results";

export default function CallsPage(): ReactElement {
  const { api, person } = useDesk();
  const { t, language } = useText();
  const [id] = usePathParts();
  const where = conditionOf(useFilters()[0]);
  const isSupervisor = roleIn(person, "calls") !== "agent";
  const [showsLive, setShowsLive] = useState(false);
  const live = Object.values(useFloor().calls).filter((call) => call.phase !== "ended");

  function exportCalls(): Promise<Blob> {
    const zone = Intl.DateTimeFormat().resolvedOptions().timeZone;
    return api.download("GET /cdrs/export", { query: { format: "xlsx", language, zone, where } });
  }
  return (
    <>
      <Head title={t("calls")}>
        {isSupervisor && (
          <Button
            className={showsLive ? "is-on" : ""}
            aria-expanded={showsLive}
            onClick={() => setShowsLive(!showsLive)}
          >
            {t("callsNow")} ({live.length})
          </Button>
        )}
        {isSupervisor && <ExportButton name={t("calls")} file={exportCalls} />}
      </Head>
      <div className="stack">
        {showsLive && <InProgress calls={live} />}
        <Ended where={where} />
      </div>
      {id && <Opened id={id} />}
    </>
  );
}

function Opened({ id }: { id: string }): ReactElement {
  const hasQuality = useModule("quality");
  const { person } = useDesk();
  const { t } = useText();
  const { search } = useLocation();
  const navigate = useNavigate();
  // A call has no record until it has ended.
  const isLive = (useFloor().calls[id]?.phase ?? "ended") !== "ended";
  const { answer, error } = useRead("GET /cdrs", { query: { call: id } });
  const call = answer?.items[0];
  const isUnknown = answer && !call && !answer.older_missing;
  const hint = t(roleIn(person, "calls") === "agent" ? "callMissingOwn" : "callMissingHint");
  return (
    <Drawer open size={600} title={t("callDetails")} onClose={() => void navigate({ pathname: "/calls", search })}>
      {!answer && !error && <Spin />}
      <Wrong error={error} />
      {call && <Details key={id} call={call} tellsAll={roleIn(person, "calls") !== "agent"} />}
      {call?.agent && hasQuality && isAtLeast(person, "supervisor", "quality") && (
        <Button href={linkTo.inspected("call", id)}>{t("qaOpen")}</Button>
      )}
      <Wrong error={answer?.older_missing && t("olderMissing")} />
      {isUnknown && (isLive ? <Vacant title={t("callLive")} /> : <Vacant title={t("callMissing")} hint={hint} />)}
    </Drawer>
  );
}

function Ended({ where }: { where: string }): ReactElement {
  const { t } = useText();
  const name = useNames();
  const { search } = useLocation();
  const isFiltered = where !== conditionOf({});
  const calls = usePagedRead("GET /cdrs", { query: { limit: 50, where } });

  const dialled = (to: string): string => (isTelephoneNumber(to) ? to : name("number", to));

  function row(call: Http.CdrView): ReactElement {
    const party = partyOf(call);
    const known = party.name ?? undefined;
    const href = linkTo.call(call.call) + search;
    const open = ({ target }: MouseEvent): void => {
      if (!(target as Element).closest("a")) location.hash = href;
    };
    return (
      <tr key={call.call} className="opens" onClick={open}>
        <td>
          <a className="caller-link" href={href} title={t("callDetails")}>
            <When at={call.arrived} />
          </a>
        </td>
        <th scope="row">
          <div className="named">
            <Avatar name={known ?? ""} />
            <div>
              <CallerLink caller={party} call={call.call} text={known} />
              <div className="soft small">
                <ChannelIcon kind={call.direction === "inbound" ? "inbound" : "outbound"} />
                {known && isTraceable(party.number) && <span className="number">{party.number} </span>}
                {call.direction === "inbound" ? t("dialledTo", { to: dialled(call.to) }) : t("outbound")}
              </div>
            </div>
          </div>
        </th>
        <td>
          <Mark tone={toneOf(call.outcome)}>{t(outcomeKey(call))}</Mark>
        </td>
        <td>{name("queue", call.queue)}</td>
        <td>{name("person", call.agent)}</td>
        <td className="number">{clock(call.wait_ms)}</td>
        <td className="number">{clock(call.talk_ms)}</td>
        <td>
          <Results results={call.results} usual={call.agent} className="note" />
        </td>
      </tr>
    );
  }

  return (
    <Sheet data-testid="calls">
      <FilterBar />
      {calls.items?.length === 0 && !calls.isOlderMissing && (
        <Vacant
          title={t(isFiltered ? "noCallsFound" : "noCallsYet")}
          hint={t(isFiltered ? "noCallsFoundHint" : "noCallsYetHint")}
        >
          {isFiltered && <Button href="#/calls">{t("clearFilters")}</Button>}
        </Vacant>
      )}
      {calls.items?.length ? (
        <div className="wide">
          <table className="list calls-list">
            <thead>
              <tr>
                {(["time", "customer", "outcome", "queue", "agent"] as const).map((key) => (
                  <th key={key}>{t(key)}</th>
                ))}
                <th className="number">{t("wait")}</th>
                <th className="number">{t("talkTime")}</th>
                <th>{t("disposition")}</th>
              </tr>
            </thead>
            <tbody>{calls.items.map(row)}</tbody>
          </table>
        </div>
      ) : null}
      <More of={calls} />
    </Sheet>
  );
}

/** Every call in progress, the longest first. No other page lists those in flows. */
function InProgress({ calls }: { calls: Call[] }): ReactElement {
  const { t } = useText();
  const name = useNames();
  const nameOf = (id: string): string => name("person", id);
  return (
    <Sheet title={t("callsNow")} data-testid="calls-now">
      <div className="wide going">
        <table className="list calls-list">
          <thead>
            <tr>
              {(["caller", "called", "state", "agent"] as const).map((key) => (
                <th key={key}>{t(key)}</th>
              ))}
              <th className="number">{t("callDuration")}</th>
              <td />
            </tr>
          </thead>
          <tbody>
            {calls
              .toSorted((one, other) => one.arrived - other.arrived)
              .map((call) => (
                <tr key={call.id}>
                  <th scope="row">
                    {call.direction === "outbound" ? <Who caller={call.caller} /> : <CallerLink caller={call.caller} />}
                  </th>
                  <td>
                    {call.direction === "outbound" ? <CallerLink caller={{ number: call.called }} /> : call.called}
                  </td>
                  <td>{t(keyOf("p", call.phase))}</td>
                  <td>{(call.agent ? [call.agent] : call.offeredTo).map(nameOf).join(", ")}</td>
                  <td className="number">
                    <Since from={call.arrived} />
                  </td>
                  <td className="number">
                    <EndCall call={call} />
                  </td>
                </tr>
              ))}
          </tbody>
        </table>
      </div>
    </Sheet>
  );
}
