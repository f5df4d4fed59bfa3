// What stands around every page: what one can do at the left, phone and person above, and what is wrong with the connection.

import "./admin-link.css";

import { Button, Spin } from "antd";
import { lazy, useEffect } from "react";
import { Navigate, useLocation } from "react-router";

import { CustomerDrafts } from "../agent/customer-drafts";
import { Bar, WallBar } from "../bar/bar";
import { useBranding } from "../branding";
import { useDesk, useText } from "../context";
import { isPhoneOn, lacksAudio, useShown } from "../desk";
import { IS_EMBEDDED } from "../embed/place";
import { Vacant } from "../parts";
import { isAtLeast } from "../rights";
import type { Key } from "../text";
import { Guarded } from "./guarded";
import { Icon } from "./icons";
import { ADMIN, movedTo, OWN, pagesOf } from "./pages";

const AdminNavigation = lazy(() => import("../admin/navigation"));
const DemoBar = lazy(() => import("../demo/bar"));
const Search = lazy(() => import("../search/search"));
const Knowledge = lazy(() => import("../knowledge/everywhere"));
const CampaignWatcher = lazy(() => import("../campaigns/agent/watcher"));
const EmergencyAlerts = lazy(() => import("../supervisor/emergency"));
const Help = lazy(() => import("../manual/help"));
const Told = lazy(() => import("../orders/told"));
const Alerts = lazy(() => import("../quality/alerts"));

/** Another site could lay its own buttons over a frame, so it gets no pages of supervisors or administrators. */
const EMBEDDED: Key[] = ["groupServe", "groupKnow"];

export const ENDINGS: Record<string, Key> = { "signed-in-elsewhere": "signedInElsewhere", "forced-out": "signedOutForced", reconfigured: "signedOutChanged", "signed-out": "signedOut" };

export function Frame({ leave }: { leave: () => void }) {
  const desk = useDesk();
  const { t } = useText();
  const lights = useShown(desk.lights);
  const { name, hidden_modules: hidden, setting_up: isSettingUp } = useBranding();
  const isAdmin = !IS_EMBEDDED && isAtLeast(desk.person, ADMIN.least, ADMIN.area);
  const groups = pagesOf(desk.person, hidden).filter(({ title }) => !IS_EMBEDDED || EMBEDDED.includes(title));
  const pages = [...groups.flatMap((group) => group.pages), ...(isAdmin ? [ADMIN] : [])];
  const { pathname, search } = useLocation();
  const whole = pathname.slice(1);
  const path = whole.split("/")[0];
  const isBarOnly = IS_EMBEDDED && !path;
  const first = desk.person.role === "agent" ? "desk" : "floor";
  const page = path === OWN.path ? OWN : pages.find((page) => page.path === path) ?? pages.find((page) => page.path === first) ?? pages[0];

  useEffect(() => {
    if (page) document.title = `${t(page.title)} · ${name ?? "Tandem"}`;
  }, [page, t, name]);

  if (lights.connection === "over") {
    return (
      <main className="page">
        <Vacant title={t(ENDINGS[lights.why ?? ""] ?? "sessionEnded")}>
          {lights.phone.is === "talking"
            ? <><p role="alert">{t("callGoesOn")}</p><Button danger type="primary" onClick={() => desk.operate("hangUp")}>{t("end")}</Button></>
            : <Button type="primary" onClick={leave}>{t("login")}</Button>}
        </Vacant>
      </main>
    );
  }
  const moved = isAdmin && (!path && isSettingUp ? "/admin" : movedTo(whole));
  // What hangs on a wall has nothing around it, except for a call.
  if (page && whole === `${page.path}/wall`) return <><WallBar /><Guarded fallback={<Spin />}><page.Shows /></Guarded></>;
  return (
    <div className="frame">
      <Bar leave={leave}>
        {!isBarOnly && <Guarded><Search /></Guarded>}
        {!isBarOnly && !hidden.includes("knowledge") && <Guarded><Knowledge /></Guarded>}
        {IS_EMBEDDED && <Button onClick={() => location.replace(isBarOnly ? "#/desk" : "#/")}>{t(isBarOnly ? "embedOpenDesk" : "embedCloseDesk")}</Button>}
      </Bar>
      {!isBarOnly && <div className="rail">
        {page === ADMIN ? <Guarded><AdminNavigation back={first} /></Guarded> : <nav aria-label={t("mainMenu")}>
          {groups.map((group) => [
            <div key={group.title} className="group">{t(group.title)}</div>,
            ...group.pages.map(({ path, title, Count }) => (
              <a key={path} href={`#/${path}`} title={t(title)} {...(path === page?.path ? { "aria-current": "page" as const } : {})}>
                <Icon name={path} /><span>{t(title)}</span>{Count && <Count />}
              </a>
            )),
          ])}
        </nav>}
        <div className="rail-end">
          {isAdmin && page !== ADMIN && <a href="#/admin" title={t(ADMIN.title)}><Icon name="admin" /><span>{t(ADMIN.title)}</span></a>}
          {page && <Guarded><Help page={page.path} /></Guarded>}
        </div>
      </div>}
      <div className="work">
        {!isBarOnly && <Guarded><DemoBar /></Guarded>}
        <CustomerDrafts />
        <Guarded><EmergencyAlerts /></Guarded>
        <Guarded><Told /></Guarded>
        <Guarded><Alerts /></Guarded>
        {desk.person.role !== "handler" && isAtLeast(desk.person, "agent", "campaigns") && <Guarded><CampaignWatcher /></Guarded>}
        {lights.connection === "lost" && <div role="alert" className="notice">{t(!lights.server ? "neverConnected" : desk.api.servers.length > 1 ? "reconnecting" : "reconnectingAlone")}</div>}
        {lights.connection === "lost" && isPhoneOn(lights.phone) && Boolean(lights.emergencyNumbers?.length) && !("dialled" in lights.phone) && <div className="notice">{t(lights.phone.is === "talking" ? "emergencyHangUpFirst" : "emergencyStillWorks")}</div>}
        {lights.isSoundBlocked && (
          <div role="alert" className="notice row">
            {t(lights.isElsewhere ? "soundBlockedElsewhere" : "soundBlocked")}
            {!lights.isElsewhere && <Button danger size="small" onClick={() => void desk.speaker.play()}>{t("loud")}</Button>}
          </div>
        )}
        {lacksAudio(lights) && <div role="alert" className="notice">{t("phoneNoAudioHint")}</div>}
        {!isBarOnly && <main className="page">
          <Guarded key={page?.path} fallback={<Spin />}>{moved ? <Navigate replace to={moved + search} /> : page && <page.Shows />}</Guarded>
        </main>}
      </div>
    </div>
  );
}
