// Trunks, channels and phones: what works, what does not and why, and where a call would go.

import { Button, Input } from "antd";
import type { Http } from "tandem-client";

import { useFilters } from "../address";
import { useDesk, useText } from "../context";
import { useNames } from "../names";
import { Head, Mark, Sheet, Since, Vacant, When } from "../parts";
import "./lines.css";
import { useRead } from "../read";
import { roleIn } from "../rights";
import { RouteTest } from "./route-test";
import { ChannelStatus, Stale, STATUS_POLL, TrunkStatus } from "./status";

type Phone = Http.RegistrationView;

/** There may be thousands of phones. */
const PHONES_EVERY_MS = 5_000;

export default function LinesPage() {
  const { t } = useText();
  return (
    <>
      <Head title={t("lines")} />
      <div className="links"><Sheet title={t("tryRoute")}><RouteTest /></Sheet><Trunks /><Channels /><Phones /></div>
    </>
  );
}

function Trunks() {
  const { t } = useText();
  const { person } = useDesk();
  const { answer: { items: trunks } = {}, error } = useRead("GET /trunks", {}, STATUS_POLL);
  const load = ({ calls, calls_max }: Http.Load) => (calls_max > 0 ? t("callsOf", { calls, max: calls_max }) : String(calls));
  return (
    <Sheet title={t("trunks")} extra={error && <Stale />} data-testid="trunks">
      {trunks?.length === 0 && <Vacant title={t("noTrunks")} hint={t("noTrunksHint")}>{roleIn(person, "system") === "administrator" && <Button type="primary" href="#/admin/trunk">{t("trunks")}</Button>}</Vacant>}
      {trunks && trunks.length > 0 && (
        <div className="wide" tabIndex={0} role="region" aria-label={t("trunks")}>
          <table className="list">
            <thead><tr><th>{t("trunk")}</th><th>{t("state")}</th><th className="number">{t("since")}</th><th className="number">{t("callsIn")}</th><th className="number">{t("callsOut")}</th><th>{t("dialledWith")}</th></tr></thead>
            <tbody>
              {trunks.map((trunk) => (
                <tr key={`${trunk.name} ${trunk.prefix}`}>
                  <th scope="row">{trunk.label ?? trunk.name}</th>
                  <td><TrunkStatus trunk={trunk} /></td>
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
  const { answer: { items: channels } = {}, error } = useRead("GET /channels", {}, STATUS_POLL);
  if (!channels?.length && !error) return null;
  return (
    <Sheet title={t("inboxChannels")} extra={error && <Stale />} data-testid="channels">
      <div className="wide" tabIndex={0} role="region" aria-label={t("inboxChannels")}>
        <table className="list">
          <thead><tr><th>{t("inboxChannel")}</th><th>{t("state")}</th><th className="number">{t("failingFor")}</th></tr></thead>
          <tbody>
            {channels?.map((channel) => (
              <tr key={channel.id}>
                <th scope="row">{channel.name}</th>
                <td><ChannelStatus channel={channel} /></td>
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
  const name = useNames();
  const { answer: { items: phones } = {}, error } = useRead("GET /registrations", {}, { everyMs: PHONES_EVERY_MS });
  const [filters, setFilters] = useFilters();
  const wanted = filters["q"] ?? "";
  const nameOf = (phone: Phone) => name("person", phone.phone);
  const like = wanted.trim().toLowerCase();
  const shown = phones?.filter((phone) => `${phone.phone} ${nameOf(phone)} ${phone.contact ?? ""} ${phone.seen_at ?? ""}`.toLowerCase().includes(like));
  // What somebody has to look after comes first.
  shown?.sort((a, b) => Number(!a.refused) - Number(!b.refused) || nameOf(a).localeCompare(nameOf(b)));
  return (
    <Sheet title={t("phones")} extra={(wanted || (phones && phones.length > 8)) && <Input allowClear style={{ width: 200 }} aria-label={t("search")} placeholder={t("search")} value={wanted} onChange={(event) => setFilters({ q: event.target.value }, { replace: true })} />} data-testid="phones">
      {error && <Stale />}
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
