// Trunks, channels and phones: what works, what does not and why, and where a call would go.

import { Button, Input } from "antd";

import { useFilters } from "../address";
import { useDesk, useFloor, useText } from "../context";
import { Head, Mark, Sheet, Since, Vacant, When } from "../parts";
import "./lines.css";
import { roleIn } from "../rights";
import { useList } from "./list";
import { RouteTest } from "./route-test";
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
      <div className="links"><Sheet title={t("tryRoute")}><RouteTest /></Sheet><Trunks /><Channels /><Phones /></div>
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
      {trunks?.length === 0 && <Vacant title={t("noTrunks")} hint={t("noTrunksHint")}>{roleIn(person, "system") === "administrator" && <Button type="primary" href="#/admin/trunk">{t("trunks")}</Button>}</Vacant>}
      {trunks && trunks.length > 0 && (
        <div className="wide" tabIndex={0} role="region" aria-label={t("trunks")}>
          <table className="list">
            <thead><tr><th>{t("trunk")}</th><th>{t("state")}</th><th className="number">{t("since")}</th><th className="number">{t("callsIn")}</th><th className="number">{t("callsOut")}</th><th>{t("dialledWith")}</th></tr></thead>
            <tbody>
              {trunks.map((trunk) => (
                <tr key={`${trunk.name} ${trunk.prefix}`}>
                  <th scope="row">{trunk.label ?? trunk.name}</th>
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
