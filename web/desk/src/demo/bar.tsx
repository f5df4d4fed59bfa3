// What stands above every page of a demonstration: that it is one, what to do next, and the button that ends the
// node of one's call. Where nobody has ever called, it offers a demonstration to administrators.

import { App, Button } from "antd";
import { useEffect, useState } from "react";

import { useDesk, useFloor, useText } from "../context";
import { useShown } from "../desk";
import { ownCall } from "../floor";
import { useWrite } from "../write";
import { useDemo } from "./demo";

/** A call centre of its own is started. */
const BEGINS_WITHIN_MS = 70_000;

export default function DemoBar() {
  const { api, person } = useDesk();
  const demo = useDemo(api);
  if (demo?.simulated) return <Simulated nodes={demo.nodes} />;
  return demo && person.role === "administrator" ? <Offer /> : null;
}

function Simulated({ nodes }: { nodes: number }) {
  const desk = useDesk();
  const floor = useFloor();
  const { t } = useText();
  const { message } = App.useApp();
  const { phone } = useShown(desk.lights);
  const { run, isBusy } = useWrite();
  const isAgent = desk.person.role === "agent";
  const state = floor.agents[desk.person.agent]?.state;

  const endNode = () => run(async (call) => {
    // Not repeated: a second request would meet the node as it stops, and could stop the one that took over.
    const { node } = await call("POST /demo/lost-node", {}, { isQuiet: true });
    void message.info({ content: t("demoNodeEnded", { node }), duration: 10, pauseOnHover: false });
  });

  const next = phone.is === "off" ? t("demoNextPhone") : state === "not-ready" ? t("demoNextReady") : undefined;
  return (
    <div className="notice row" data-testid="simulated">
      <b>{t("demoIs")}</b>
      {isAgent && next && <span>{next}</span>}
      {nodes > 1 && ownCall(floor) && (
        <>
          <Button danger size="small" loading={isBusy} onClick={() => void endNode()}>{t("demoEndNode")}</Button>
          <span className="soft">{t("demoEndNodeHint")}</span>
        </>
      )}
    </div>
  );
}

/** A demonstration is reached at its own machine only, and begins only before the first call. */
function Offer() {
  const { api } = useDesk();
  const { t } = useText();
  const [isFresh, setFresh] = useState(false);
  const { run, isBusy } = useWrite();
  const isHere = /^(localhost|127\.\d+\.\d+\.\d+)$/.test(location.hostname);

  const hasCalls = Object.keys(useFloor().calls).length > 0;
  if (isFresh && hasCalls) setFresh(false);

  useEffect(() => {
    if (!isHere) return;
    void api.call("GET /cdrs", { query: { limit: 1 } }).then((page) => setFresh(page.items.length === 0), () => undefined);
  }, [api, isHere]);

  const begin = () => run(async (call) => location.assign((await call("POST /demo", {}, { timeoutMs: BEGINS_WITHIN_MS })).server));

  if (!isFresh) return null;
  return (
    <div className="notice row">
      <span>{t("demoBeginHint")}</span>
      <Button type="primary" size="small" loading={isBusy} onClick={() => void begin()}>{t("demoBegin")}</Button>
    </div>
  );
}
