// The embedded phone: the desk with only its bar showing, and click-to-call for the page around it.

import { App } from "antd";
import { type ReactNode, useCallback, useEffect, useState } from "react";
import { NotDone } from "tandem-client";

import { mayDial } from "../campaigns/agent/do-not-call";
import { useText } from "../context";
import { Desk, lacksAudio, wrong } from "../desk";
import { asCustomer } from "../dial-string";
import { SignedIn } from "../frame/app";
import { ENDINGS } from "../frame/frame";
import { HOME } from "../home";
import { useShown } from "../shown";
import type { Key } from "../text";
import { dialable } from "./calls";
import { reportCalls } from "./events";
import { HOST, listenToHost, tellHost } from "./host";
import { SIGN_IN, whyBlocked } from "./place";
import { SignInBar, StoredApi } from "./sign-in";
import { askStatus } from "./status";

const SERVERS = "tandem.embed.servers";

/** A site that is taken off the list loses events and click-to-call within this time. */
const CHECK_MS = 30_000;
const RETRY_MS = 1_000;

const api = new StoredApi();

export function EmbeddedPhone(): ReactNode {
  const { t } = useText();
  const isListed = useIsListed();
  /** Null when nobody is signed in. */
  const [desk, setDesk] = useState<Desk | null>();
  const [ending, setEnding] = useState<Key>();
  const resume = useCallback(async () => {
    const person = await api.resume();
    setDesk((present) => present ?? (person ? new Desk(api, person) : null));
  }, []);

  useEffect(() => void (isListed && resume()), [isListed, resume]);
  useEffect(() => {
    if (desk === null) tellHost({ is: "state", state: { agent: null, state: "signed-out", call: null } });
    if (!desk) return;
    desk.start();
    const stop = desk.lights.listen(() => {
      const { connection, why, phone } = desk.lights.get();
      if (connection === "connected") localStorage.setItem(SERVERS, JSON.stringify(api.servers));
      // A call can be finished after its session has ended.
      if (connection !== "over" || phone.is === "talking") return;
      setEnding(ENDINGS[why ?? ""] ?? "sessionEnded");
      setDesk(null);
    });
    return () => {
      stop();
      desk.stop();
    };
  }, [desk]);
  useEffect(() => (desk && isListed ? reportCalls(desk) : undefined), [desk, isListed]);
  useClickToCall(desk, isListed);

  return (
    <>
      {desk && <SignedIn desk={desk} leave={() => setDesk(null)} />}
      {desk && <MicrophoneProblem desk={desk} />}
      {desk === null && isListed && <SignInBar why={ending && t(ending)} resume={resume} />}
      {isListed === undefined && <div className="bar embed-signed-out">{t("connecting")}</div>}
      {isListed === false && (
        <div role="alert" className="notice">
          {t("embedNotListed", { origin: HOST })}
        </div>
      )}
    </>
  );
}

/** The frame may come from the cache, so its headers prove nothing. The first answer also finds a node that is up. */
function useIsListed(): boolean | undefined {
  const [isListed, setListed] = useState<boolean>();
  useEffect(() => {
    async function check(isFirst: boolean): Promise<void> {
      const others: string[] = JSON.parse(localStorage.getItem(SERVERS) ?? "[]");
      const status = await askStatus([...new Set([HOME, ...others])], HOST);
      if (status && isFirst) api.servers = [status.server];
      if (status) setListed(status.isListed);
      const cannotSignIn = status?.server !== HOME && !localStorage.getItem(SIGN_IN);
      if (cannotSignIn && !(await askStatus([HOME], HOST))) tellHost({ is: "node-down" });
      if (status?.isListed !== false) setTimeout(check, status ? CHECK_MS : RETRY_MS, isFirst && !status);
    }
    void check(true);
  }, []);
  return isListed;
}

function useClickToCall(desk: Desk | null | undefined, isListed: boolean | undefined): void {
  const { t } = useText();
  const dialogs = App.useApp();
  async function dial(id: number, number: string): Promise<void> {
    function refuse(code: string, message: string): void {
      void dialogs.message.error(message);
      tellHost({ is: "not-dialed", id, code, message });
    }
    const to = dialable(number);
    if (!isListed) return refuse("origin-not-listed", t("embedNotListed", { origin: HOST }));
    if (!desk) return refuse("not-signed-in", t("embedSignInFirst"));
    if (!to) return refuse("bad-request", t("embedBadNumber"));
    try {
      if (!(await desk.hasPhone())) await desk.takePhone();
      const result = (await mayDial(api, dialogs, t, to)) && (await desk.command({ do: "dial", to: asCustomer(to) }));
      if (result && result.is === "dialing") tellHost({ is: "dialed", id, call: result.call });
      else refuse("cancelled", t("embedNotDialed"));
    } catch (error) {
      refuse(error instanceof NotDone ? error.error.code : "unknown", wrong(error));
    }
  }
  useEffect(() => listenToHost((message) => message.is === "dial" && void dial(message.id, String(message.number))));
}

function MicrophoneProblem({ desk }: { desk: Desk }): ReactNode {
  const { t } = useText();
  const lights = useShown(desk.lights);
  const { phone } = lights;
  const problem =
    (lacksAudio(lights) && t("phoneNoAudioHint")) ||
    (phone.is === "insecure" && t("embedNeedsHttps")) ||
    (phone.is === "blocked" && whyBlocked(t)) ||
    (phone.is === "failed" && t("phoneFailed", { why: phone.why }));
  return (
    problem && (
      <div role="alert" className="notice">
        {problem}
      </div>
    )
  );
}
