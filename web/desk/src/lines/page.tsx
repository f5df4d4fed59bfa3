// Trunks, channels and phones: what works, what does not and why, and where a call would go.

import { Button, DatePicker, Input } from "antd";
import { useState } from "react";

import { useFilters } from "../address";
import { useDesk, useFloor, useText } from "../context";
import { wrong } from "../desk";
import { Head, Mark, Sheet, Since, Vacant, When } from "../parts";
import "./lines.css";
import { roleIn } from "../rights";
import { useList } from "./list";
import { routeWords } from "./route-words";
import { ChannelStatus, Stale, TrunkStatus, type Channel, type Load, type Trunk } from "./status";

interface Phone {
  phone: string;
  contact?: string | null;
  seen_at?: string | null;
  transport?: string | null;
  until?: number | null;
  refused?: string | null;
  refused_at?: number | null;
}

/** There may be thousands of phones. */
const PHONES_EVERY_MS = 5_000;

export default function LinesPage() {
  const { t } = useText();
  return (
    <>
      <Head title={t("lines")} />
      <div className="links"><Trial /><Trunks /><Channels /><Phones /></div>
    </>
  );
}

function Trunks() {
  const { t } = useText();
  const { person } = useDesk();
  const { items: trunks, isStale, refresh } = useList<Trunk>("/api/v1/trunks");
  const load = ({ calls, calls_max }: Load) => (calls_max > 0 ? t("callsOf", { calls, max: calls_max }) : String(calls));
  return (
    <Sheet title={t("trunks")} extra={isStale && <Stale />} data-testid="trunks">
      {trunks?.length === 0 && <Vacant title={t("noTrunks")} hint={t("noTrunksHint")}>{roleIn(person, "system") === "administrator" && <Button type="primary" href="#/configuration">{t("configuration")}</Button>}</Vacant>}
      {trunks && trunks.length > 0 && (
        <div className="wide" tabIndex={0} role="region" aria-label={t("trunks")}>
          <table className="list">
            <thead><tr><th>{t("trunk")}</th><th>{t("state")}</th><th className="number">{t("since")}</th><th className="number">{t("callsIn")}</th><th className="number">{t("callsOut")}</th><th>{t("dialledWith")}</th></tr></thead>
            <tbody>
              {trunks.map((trunk) => (
                <tr key={`${trunk.name} ${trunk.prefix}`}>
                  <th scope="row">{trunk.name}</th>
                  <td><TrunkStatus trunk={trunk} refresh={refresh} /></td>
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

function Channels() {
  const { t } = useText();
  const { items: channels, isStale, refresh } = useList<Channel>("/api/v1/channels");
  if (!channels?.length && !isStale) return null;
  return (
    <Sheet title={t("inboxChannels")} extra={isStale && <Stale />} data-testid="channels">
      <div className="wide" tabIndex={0} role="region" aria-label={t("inboxChannels")}>
        <table className="list">
          <thead><tr><th>{t("inboxChannel")}</th><th>{t("state")}</th><th className="number">{t("failingFor")}</th></tr></thead>
          <tbody>
            {channels?.map((channel) => (
              <tr key={channel.id}>
                <th scope="row">{channel.name}</th>
                <td><ChannelStatus channel={channel} refresh={refresh} /></td>
                <td className="number">{channel.failing_since ? <Since from={channel.failing_since} /> : "–"}</td>
              </tr>
            ))}
          </tbody>
        </table>
      </div>
    </Sheet>
  );
}

function Phones() {
  const { t } = useText();
  const { agents } = useFloor();
  const { items: phones, isStale } = useList<Phone>("/api/v1/registrations", PHONES_EVERY_MS);
  const [filters, setFilters] = useFilters();
  const wanted = filters["q"] ?? "";
  const nameOf = (phone: Phone) => agents[phone.phone]?.name ?? phone.phone;
  const like = wanted.trim().toLowerCase();
  const shown = phones?.filter((phone) => `${phone.phone} ${nameOf(phone)} ${phone.contact ?? ""} ${phone.seen_at ?? ""}`.toLowerCase().includes(like));
  // What somebody has to look after comes first.
  shown?.sort((a, b) => Number(!a.refused) - Number(!b.refused) || nameOf(a).localeCompare(nameOf(b)));
  return (
    <Sheet title={t("phones")} extra={(wanted || (phones && phones.length > 8)) && <Input allowClear style={{ width: 200 }} aria-label={t("search")} placeholder={t("search")} value={wanted} onChange={(event) => setFilters({ q: event.target.value }, { replace: true })} />} data-testid="phones">
      {isStale && <Stale />}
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
  const { t, language } = useText();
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
          {way.why.map((step, place) => <li key={place}>{routeWords(step, language)}</li>)}
          <li><b>{t("endsAt", { to: routeWords(way.to, language) })}</b></li>
        </ol>
      )}
    </Sheet>
  );
}
