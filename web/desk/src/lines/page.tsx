// The lines to the world and to the phones: what carries calls, what does not and why, and where a call would go.

import { Button, DatePicker, Input } from "antd";
import { useCallback, useEffect, useState } from "react";

import { useDesk, useFloor, useText } from "../context";
import { wrong } from "../desk";
import { Head, Mark, Sheet, Since, Vacant, When } from "../parts";
import type { Page } from "../records";
import "./lines.css";

interface Load {
  calls: number;
  calls_max: number;
  per_second: number;
  per_second_max: number;
}

interface Trunk {
  name: string;
  prefix: string;
  incoming: Load;
  outgoing: Load;
  rests_until?: number | null;
  unreached_by: number[];
  registers?: number | null;
  registers_since?: number | null;
  unregistered?: string | null;
}

interface Phone {
  phone: string;
  contact?: string | null;
  seen_at?: string | null;
  transport?: string | null;
  until?: number | null;
  refused?: string | null;
  refused_at?: number | null;
}

const EVERY_MS = 5_000;

export default function LinesPage() {
  const { t } = useText();
  return (
    <>
      <Head title={t("lines")} />
      <div className="links"><Trial /><Trunks /><Phones /></div>
    </>
  );
}

/** Asks again and again while somebody looks; nothing until there is an answer. */
function useList<T>(path: string): T[] | undefined {
  const { api } = useDesk();
  const [items, setItems] = useState<T[]>();
  const ask = useCallback(() => void api.ask<Page<T>>(path).then((page) => setItems(page.items), () => undefined), [api, path]);
  useEffect(() => {
    ask();
    const timer = setInterval(ask, EVERY_MS);
    return () => clearInterval(timer);
  }, [ask]);
  return items;
}

function Trunks() {
  const { t } = useText();
  const { person } = useDesk();
  const floor = useFloor();
  const trunks = useList<Trunk>("/api/v1/trunks");
  const nodes = Object.keys(floor.nodes).length;
  const load = ({ calls, calls_max }: Load) => (calls_max > 0 ? t("callsOf", { calls, max: calls_max }) : String(calls));
  /** The worst that is known of it. */
  function state(trunk: Trunk) {
    if (trunk.unregistered) return <Mark tone="talks">{t("notRegistered")}</Mark>;
    if (trunk.unreached_by.length > 0) return <Mark tone={trunk.unreached_by.length < nodes ? "held" : "talks"}>{t("noAnswerTo", { nodes: trunk.unreached_by.join(", ") })}</Mark>;
    if (trunk.rests_until) return <Mark tone="held">{t("rests")} <When at={trunk.rests_until} /></Mark>;
    return <Mark tone="free">{t(trunk.registers ? "registered" : "upAndReady")}</Mark>;
  }
  return (
    <Sheet title={t("trunks")} data-testid="trunks">
      {trunks?.length === 0 && <Vacant title={t("noTrunks")} hint={t("noTrunksHint")}>{person.role === "administrator" && <Button type="primary" href="#/configuration">{t("configuration")}</Button>}</Vacant>}
      {trunks && trunks.length > 0 && (
        <div className="wide" tabIndex={0} role="region" aria-label={t("trunks")}>
          <table className="list">
            <thead><tr><th>{t("trunk")}</th><th>{t("state")}</th><th className="number">{t("since")}</th><th className="number">{t("callsIn")}</th><th className="number">{t("callsOut")}</th><th>{t("dialledWith")}</th></tr></thead>
            <tbody>
              {trunks.map((trunk) => (
                <tr key={`${trunk.name} ${trunk.prefix}`}>
                  <th scope="row">{trunk.name}</th>
                  <td>{state(trunk)}{trunk.unregistered && <div className="soft small">{trunk.unregistered}</div>}</td>
                  <td className="number">{trunk.registers_since ? <Since from={trunk.registers_since} /> : "–"}</td>
                  <td className="number">{load(trunk.incoming)}</td>
                  <td className="number">{load(trunk.outgoing)}</td>
                  <td>{trunk.prefix || t("anyNumber")}</td>
                </tr>
              ))}
            </tbody>
          </table>
        </div>
      )}
    </Sheet>
  );
}

function Phones() {
  const { t } = useText();
  const { agents } = useFloor();
  const phones = useList<Phone>("/api/v1/registrations");
  const [wanted, setWanted] = useState("");
  const nameOf = (phone: Phone) => agents[phone.phone]?.name ?? phone.phone;
  const like = wanted.trim().toLowerCase();
  const shown = phones?.filter((phone) => `${phone.phone} ${nameOf(phone)} ${phone.contact ?? ""} ${phone.seen_at ?? ""}`.toLowerCase().includes(like));
  // What somebody has to look after comes first.
  shown?.sort((a, b) => Number(!a.refused) - Number(!b.refused) || nameOf(a).localeCompare(nameOf(b)));
  return (
    <Sheet title={t("phones")} extra={phones && phones.length > 8 && <Input allowClear style={{ width: 200 }} aria-label={t("search")} placeholder={t("search")} value={wanted} onChange={(event) => setWanted(event.target.value)} />} data-testid="phones">
      {phones?.length === 0 && <Vacant title={t("noPhones")} hint={t("noPhonesHint")} />}
      {shown && phones!.length > 0 && (
        <div className="wide" tabIndex={0} role="region" aria-label={t("phones")}>
          <table className="list">
            <thead><tr><th>{t("phoneOf")}</th><th>{t("state")}</th><th>{t("seenAt")}</th><th>{t("registeredUntil")}</th></tr></thead>
            <tbody>
              {shown.map((phone, place) => (
                <tr key={place}>
                  <th scope="row">{nameOf(phone)}</th>
                  <td>
                    <Mark tone={phone.refused ? "talks" : "free"}>{t(phone.refused ? "refusedPhone" : "registered")}</Mark>
                    {phone.refused && <div className="soft small">{phone.refused}{phone.refused_at && <> · <When at={phone.refused_at} /></>}</div>}
                  </td>
                  <td>{phone.seen_at}{phone.transport && <span className="soft"> {phone.transport.toUpperCase()}</span>}</td>
                  <td>{phone.until ? <When at={phone.until} /> : "–"}</td>
                </tr>
              ))}
            </tbody>
          </table>
        </div>
      )}
    </Sheet>
  );
}

interface Way {
  to: string;
  at: number;
  why: string[];
}

/** Where a call would go, without calling anybody. */
function Trial() {
  const { api } = useDesk();
  const { t } = useText();
  const [from, setFrom] = useState("");
  const [to, setTo] = useState("");
  const [at, setAt] = useState<Date>();
  const [way, setWay] = useState<Way>();
  const [error, setError] = useState<string>();

  async function ask(event: React.FormEvent) {
    event.preventDefault();
    try {
      const json = { from: from.trim(), to: to.trim(), ...(at ? { at: at.toISOString() } : {}) };
      setWay(await api.ask<Way>("/api/v1/route", { method: "POST", json }));
      setError(undefined);
    } catch (error) {
      setWay(undefined);
      setError(wrong(error));
    }
  }

  return (
    <Sheet title={t("tryRoute")} data-testid="route">
      <form className="route" onSubmit={(event) => void ask(event)}>
        <label>{t("dialledNumber")}<Input required value={to} onChange={(event) => setTo(event.target.value)} placeholder="1000" /></label>
        <label>{t("callingNumber")}<Input value={from} onChange={(event) => setFrom(event.target.value)} placeholder={t("hidden")} /></label>
        <label>{t("atTime")}<DatePicker showTime={{ format: "HH:mm" }} format="YYYY-MM-DD HH:mm" placeholder={t("now")} onChange={(at) => setAt(at ? at.toDate() : undefined)} /></label>
        <Button type="primary" htmlType="submit" disabled={!to.trim()}>{t("whereTo")}</Button>
      </form>
      {error && <p role="alert">{error}</p>}
      {way && (
        <ol className="route-steps" data-testid="way">
          {way.why.map((step, place) => <li key={place}>{step}</li>)}
          <li><b>{t("endsAt", { to: way.to })}</b></li>
        </ol>
      )}
    </Sheet>
  );
}
