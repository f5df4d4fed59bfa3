// What stands around every page: what one can do at the left, phone and person above, and what is wrong with the connection.

import { Badge, Button, Popover, Space, Spin, Tooltip } from "antd";
import { lazy, Suspense, useEffect } from "react";
import { useLocation } from "react-router";

import { PhoneLight } from "../agent/phone-light";
import { useDesk, useText } from "../context";
import { DemoBar } from "../demo/bar";
import { lacksAudio, useShown } from "../desk";
import { Vacant } from "../parts";
import { Icon, Sign } from "./icons";
import { OWN, pagesOf } from "./pages";

const Knowledge = lazy(() => import("../knowledge/everywhere"));
const Told = lazy(() => import("../orders/told"));

export function Frame({ choices, leave }: { choices: React.ReactNode; leave: () => void }) {
  const desk = useDesk();
  const { t } = useText();
  const lights = useShown(desk.lights);
  const groups = pagesOf(desk.person);
  const pages = groups.flatMap((group) => group.pages);
  const whole = useLocation().pathname.slice(1);
  const path = whole.split("/")[0];
  const first = desk.person.role === "agent" ? "desk" : "floor";
  const page = path === OWN.path ? OWN : pages.find((page) => page.path === path) ?? pages.find((page) => page.path === first) ?? pages[0];

  useEffect(() => {
    if (page) document.title = `${t(page.title)} · Tandem`;
  }, [page, t]);

  if (lights.connection === "over") {
    const isElsewhere = lights.why === "signed-in-elsewhere";
    return (
      <main className="page">
        <Vacant title={t(isElsewhere ? "signedInElsewhere" : "signedOut")} hint={isElsewhere ? undefined : lights.why}>
          <Button type="primary" onClick={leave}>{t("login")}</Button>
        </Vacant>
      </main>
    );
  }
  // What hangs on a wall has nothing around it.
  if (page && whole === `${page.path}/wall`) return <Suspense fallback={<Spin />}><page.Shows /></Suspense>;
  return (
    <div className="frame">
      <div className="rail">
        <a className="brand" href="#/"><Sign /><span>Tandem</span></a>
        <nav aria-label={t("mainMenu")}>
          {groups.map((group) => [
            <div key={group.title} className="group">{t(group.title)}</div>,
            ...group.pages.map(({ path, title, Count }) => (
              <a key={path} href={`#/${path}`} title={t(title)} {...(path === page?.path ? { "aria-current": "page" as const } : {})}>
                <Icon name={path} /><span>{t(title)}</span>{Count && <Count />}
              </a>
            )),
          ])}
        </nav>
      </div>
      <div className="work">
        <header className="bar">
          <div className="bar-tools">
            <Suspense><Knowledge /></Suspense>
          </div>
          {desk.person.role !== "handler" && <PhoneLight />}
          <Tooltip title={lights.server}>
            <span role="status" data-testid="connection" aria-label={t(lights.connection === "connected" ? "connected" : "connecting")}>
              <Badge status={lights.connection === "connected" ? "success" : "error"} />
            </span>
          </Tooltip>
          <Popover
            trigger="click" placement="bottomRight"
            content={<Space orientation="vertical">{choices}<Button block href={`#/${OWN.path}`}>{t(OWN.title)}</Button><Button block onClick={() => void desk.signOut().then(leave)}>{t("signOut")}</Button></Space>}
          >
            <Button data-testid="person" icon={<Icon name="person" size={16} />}>{desk.person.name}</Button>
          </Popover>
        </header>
        <DemoBar />
        <Suspense><Told /></Suspense>
        {lights.connection === "lost" && <div role="alert" className="notice">{t(desk.api.servers.length > 1 ? "reconnecting" : "reconnectingAlone")}</div>}
        {lacksAudio(lights) && <div role="alert" className="notice">{t("phoneNoAudioHint")}</div>}
        <main className="page">
          <Suspense fallback={<Spin />}>{page && <page.Shows />}</Suspense>
        </main>
      </div>
    </div>
  );
}
