// The bar at the top of every page: status, the current call, the page-wide tools, dialling, headset and account.

import { App, Button, Tooltip } from "antd";
import { type ReactNode, useLayoutEffect, useRef, useState } from "react";

import { useDialFailedNotice } from "../agent/dial-failed";
import { useDesk, useFloor, useText } from "../context";
import { ownCall } from "../floor";
import { Brand } from "../frame/brand";
import { Guarded, preloaded } from "../frame/guarded";
import { Icon } from "../frame/icons";
import { OWN } from "../frame/pages";
import { colour } from "../frame/theme";
import { useShown } from "../shown";
import "./bar.css";
import { BarPopover, Panel } from "./controls";
import { CurrentCall } from "./current-call";
import { Forwarded } from "./forwarded";
import { Headset } from "./headset";
import { useShortcuts } from "./shortcuts";
import { Status } from "./status";

const DialPanel = preloaded(() => import("./dial-panel"));
const ForwardDialog = preloaded(() => import("./forward-dialog"));
const ShortcutList = preloaded(() => import("./shortcut-list"));

/** `children` are tools for every page, such as the search. */
export function Bar({ leave, children }: { leave: () => void; children: ReactNode }): ReactNode {
  const hasPhone = useDesk().person.role !== "handler";
  const bar = useRef<HTMLElement>(null);
  useLayoutEffect(() => {
    const { style } = document.documentElement;
    const observer = new ResizeObserver(() => style.setProperty("--bar", `${bar.current?.offsetHeight ?? 0}px`));
    if (bar.current) observer.observe(bar.current);
    return () => {
      observer.disconnect();
      style.removeProperty("--bar");
    };
  }, []);
  return (
    // biome-ignore lint/a11y/noStaticElementInteractions: an open dialog would pull the focus back out of the bar.
    <header ref={bar} className="bar" data-testid="phone-bar" onFocus={(event) => event.stopPropagation()}>
      <a className="brand" href="#/">
        <Brand />
      </a>
      {hasPhone && <Status />}
      {hasPhone && <Forwarded />}
      {hasPhone && <CurrentCall />}
      <div className="bar-end">
        <div className="bar-tools">{children}</div>
        {hasPhone && <Dial />}
        {hasPhone && <Headset />}
        <Connection />
        <Account leave={leave} />
      </div>
    </header>
  );
}

/** The wall display shows the bar only while there is a call. */
export function WallBar(): ReactNode {
  return (
    <header className="bar bar-wall" data-testid="phone-bar">
      <CurrentCall />
    </header>
  );
}

function Dial(): ReactNode {
  const floor = useFloor();
  const { t } = useText();
  useDialFailedNotice();
  const { connection, phone } = useShown(useDesk().lights);
  // Without a connection the call may be long over, and an emergency number can still be dialled.
  const mayBeFree = connection === "lost" && phone.is === "ready";
  if ((floor.offer || ownCall(floor)) && !mayBeFree) return null;
  return (
    <Panel icon="calls" label={t("dial")} shortcut="P">
      {(close) => <DialPanel close={close} />}
    </Panel>
  );
}

function Connection(): ReactNode {
  const { t } = useText();
  const { connection, server } = useShown(useDesk().lights);
  const isConnected = connection === "connected";
  return (
    <Tooltip title={server}>
      <span
        className="state"
        role="status"
        data-testid="connection"
        aria-label={t(isConnected ? "connected" : "connecting")}
        style={{ color: colour(isConnected ? "free" : "talks") }}
      />
    </Tooltip>
  );
}

function Account({ leave }: { leave: () => void }): ReactNode {
  const desk = useDesk();
  // An idle desk looks nothing up: the login has given the name.
  useShown(desk.directory.house);
  const name = desk.directory.known.get(desk.person.agent)?.kinds["person"]?.name ?? desk.person.name;
  const { t, choices } = useText();
  const [isOpen, setOpen] = useState(false);
  const [showsShortcuts, setShowsShortcuts] = useState(false);
  const [forwards, setForwards] = useState(false);
  useShortcuts({ Slash: () => setShowsShortcuts(!showsShortcuts) });
  const menu = (
    <div className="bar-menu">
      {choices}
      <Button href={`#/${OWN.path}`} onClick={() => setOpen(false)}>
        {t(OWN.title)}
      </Button>
      {desk.person.role !== "handler" && (
        <Button
          onClick={() => {
            setOpen(false);
            setForwards(true);
          }}
        >
          {t("forwardMyCalls")}
        </Button>
      )}
      <Button
        onClick={() => {
          setOpen(false);
          setShowsShortcuts(true);
        }}
      >
        {t("keyboardShortcuts")}
      </Button>
      <SignOut leave={leave} />
    </div>
  );
  return (
    <>
      <BarPopover label={name} isOpen={isOpen} setOpen={setOpen} content={menu}>
        <Button className="bar-button" data-testid="person" title={name} aria-expanded={isOpen}>
          <Icon name="person" size={18} />
          <span className="bar-label">{name}</span>
        </Button>
      </BarPopover>
      <Guarded>{forwards && <ForwardDialog close={() => setForwards(false)} />}</Guarded>
      <Guarded>{showsShortcuts && <ShortcutList close={() => setShowsShortcuts(false)} />}</Guarded>
    </>
  );
}

function SignOut({ leave }: { leave: () => void }): ReactNode {
  const desk = useDesk();
  const floor = useFloor();
  const { t } = useText();
  // The server refuses to sign out an agent who is in a call. Without a connection, the call may be long over.
  const isInCall = useShown(desk.lights).connection === "connected" && !floor.offer && ownCall(floor) !== undefined;
  const { modal } = App.useApp();
  async function signOut(): Promise<void> {
    if (!(await desk.signOut())) modal.warning({ content: t("signOutUnconfirmed") });
    leave();
  }
  return (
    <>
      <Button disabled={isInCall} onClick={() => void signOut()}>
        {t("signOut")}
      </Button>
      {isInCall && <span className="soft small">{t("signOutAfterCall")}</span>}
    </>
  );
}
