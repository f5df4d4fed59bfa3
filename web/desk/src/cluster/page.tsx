// The nodes: which are there, who leads, who has how many calls. Administrators hand calls over here.

import { App, Button } from "antd";
import type { Http } from "tandem-client";

import { ConfigurationWarnings } from "../admin/warnings";
import { useDesk, useText } from "../context";
import { wrong } from "../desk";
import { Figure, Head, Hint, Mark, Sheet, When } from "../parts";
import { useRead } from "../read";
import { roleIn } from "../rights";
import { useWrite } from "../write";
import { AlarmText, toneOfAlarm } from "./alarm";
import "./cluster.css";

type NodeView = Http.NodeView;

const EVERY_MS = 2_000;

/** By when a node has handed everything over, if all is well. */
const DRILL_MS_MAX = 30_000;

export default function ClusterPage() {
  const { api, person } = useDesk();
  const { t } = useText();
  const { modal } = App.useApp();
  const { run } = useWrite();
  const [ofNodes, ofAlarms] = [useRead("GET /nodes", {}, { everyMs: EVERY_MS }), useRead("GET /alarms", {}, { everyMs: EVERY_MS })];
  const [nodes, alarms] = [ofNodes.answer?.items ?? [], ofAlarms.answer?.items ?? []];
  // A witness is never `up`, which means that a node takes calls.
  const members = useRead("GET /members", {}, { everyMs: EVERY_MS }).answer?.items;
  const isUp = (node: NodeView) => (node.witness ? members?.find((member) => member.node === node.node)?.reachable !== false : node.up);
  const failure = ofNodes.error ?? ofAlarms.error;
  const isAdministrator = roleIn(person, "system") === "administrator";

  const drain = (node: number) =>
    modal.confirm({ title: t("drainAsk", { node }), okText: t("drain"), cancelText: t("cancel"), onOk: () => run((call) => call("POST /nodes/{node}/drain", { path: { node } })) });

  /** Hands everything of a node to the others and back, as before an upgrade, and says what came of it. */
  async function drill(node: NodeView) {
    const begun = Date.now();
    const look = async () => (await api.call("GET /nodes", {})).items.find((other) => other.node === node.node);
    try {
      await api.call("POST /nodes/{node}/drain", { path: { node: node.node } });
      let now = await look();
      while (now && (now.calls > 0 || now.homes > 0) && Date.now() - begun < DRILL_MS_MAX) now = await look();
      const isDone = now?.calls === 0 && now.homes === 0;
      await api.call("POST /nodes/{node}/resume", { path: { node: node.node } });
      const places = { node: node.node, calls: node.calls, seconds: ((Date.now() - begun) / 1000).toFixed(1) };
      modal[isDone ? "success" : "error"]({ title: t(isDone ? "drillDone" : "drillFailed", places) });
    } catch (error) {
      modal.error({ title: wrong(error) });
    }
  }
  const askDrill = (node: NodeView) =>
    modal.confirm({ title: t("drillAsk", { node: node.node }), okText: t("drill"), cancelText: t("cancel"), onOk: () => drill(node) });

  const isCluster = nodes.length > 1;
  const standing = nodes.filter(isUp).length;
  return (
    <>
      <Head title={t("nodes")}>{nodes.length > 0 && !ofNodes.error && <Mark tone={standing === nodes.length ? "free" : "talks"}>{t("nodesUp", { up: standing, count: nodes.length })}</Mark>}</Head>
      <div className="stack">
        {failure && <div role="alert" className="notice">{t("statusStale")}{t("colon")}{failure}</div>}
        {alarms.map((alarm) => (
          <Sheet key={alarm.id}>
            <AlarmText alarm={alarm} hasAction />
            <div className="soft small">
              <Mark tone={toneOfAlarm(alarm)}>{t(alarm.severity === "page" ? "alarmCritical" : "alarmWarning")}</Mark> · {t("node")} {alarm.about ?? alarm.node} · <When at={alarm.since} />
            </div>
          </Sheet>
        ))}
        <div className="nodes" data-testid="nodes">
          {nodes.map((node) => {
            const state = !isUp(node) ? "down" : node.draining ? "drains" : "up";
            return (
              <Sheet key={node.node} title={`${t("node")} ${node.node}`} extra={<Mark tone={({ up: "free", drains: "held", down: "talks" } as const)[state]}>{t(state)}</Mark>}>
                {(node.witness || isUp(node)) && <div className="row soft">{t(node.witness ? "witness" : node.leader ? "leader" : "follower")}</div>}
                {node.site && <div className="row soft">{t("nodeSite", { site: node.site })}</div>}
                {!node.witness && <Figure title={t("callsNow")} value={node.calls} />}
                {isAdministrator && isCluster && !node.witness && node.up && (
                  <div className="row">
                    {node.draining
                      ? <Button type="primary" aria-label={`${t("takesCalls")}: ${node.node}`} onClick={() => void run((call) => call("POST /nodes/{node}/resume", { path: { node: node.node } }))}>{t("takesCalls")}</Button>
                      : (
                        <>
                          <Button aria-label={`${t("drain")}: ${node.node}`} onClick={() => drain(node.node)}>{t("drain")}</Button>
                          <Button aria-label={`${t("drill")}: ${node.node}`} onClick={() => askDrill(node)}>{t("drill")}</Button>
                        </>
                      )}
                  </div>
                )}
              </Sheet>
            );
          })}
        </div>
        {isAdministrator && <ConfigurationWarnings />}
        {nodes.length === 1 && <Hint>{t("oneNode")}</Hint>}
        {ofAlarms.answer && alarms.length === 0 && !failure && <Mark tone="free">{t("alarmsNone")}</Mark>}
      </div>
    </>
  );
}
