// Audio quality: the legs of one call, and the report by trunk and agent.

import { Spin } from "antd";
import type { ReactNode } from "react";
import type { Http } from "tandem-client";

import { useText } from "../context";
import { useNames } from "../names";
import { Wrong } from "../orders/parts";
import { Mark, Sheet, Vacant } from "../parts";
import { useRead } from "../read";
import type { Period } from "../reports/figures";
import type { Key } from "../text";

const GOOD_MOS = 4;
const FAIR_MOS = 3.6;

/** Nodes store their measurements a few seconds after a call, so the page of a recent call keeps asking. */
const RECENT_MS = 30_000;

type Measured = number | null | undefined;

const figure = (value: Measured): string => value?.toFixed(1) ?? "–";

export function CallAudioQuality({ call }: { call: Http.CdrView }): ReactNode {
  const { t } = useText();
  const refresh = Date.now() - call.ended < RECENT_MS ? { everyMs: 3_000 } : {};
  const { answer, error } = useRead("GET /calls/{id}/audio-quality", { path: { id: call.call } }, refresh);
  if (!answer?.legs.length) return error && <Wrong error={error} />;
  const rows = answer.legs.map((leg) => ({
    ...leg,
    key: `${leg.leg} ${leg.ended}`,
    figures: [
      `${figure(leg.loss_percent)} / ${figure(leg.remote_loss_percent)}`,
      `${figure(leg.jitter_ms)} / ${figure(leg.remote_jitter_ms)}`,
      figure(leg.round_trip_ms),
    ],
  }));
  return (
    <details data-testid="audio-quality">
      <summary>
        {t("aqTitle")} <Score mos={answer.legs.every((leg) => leg.mos) ? answer.mos : null} />
      </summary>
      <Table columns={["aqLoss", "aqJitter", "aqRoundTrip"]} rows={rows} />
      <p className="soft small">
        {t("aqScale")} {t("aqDirections")}
      </p>
    </details>
  );
}

export function AudioQualityReport({ span: { period } }: { span: { period: Period } }): ReactNode {
  const { t } = useText();
  const { answer, error } = useRead("GET /reports/audio-quality", { query: { from: period.from, to: period.to } });
  if (!answer) return error ? <Wrong error={error} /> : <Spin />;
  const rows = answer.items.map((row) => ({
    ...row,
    key: JSON.stringify([row.agent, row.trunk]),
    figures: [row.legs, row.poor, row.silent, figure(row.loss_percent), figure(row.jitter_ms)],
  }));
  return (
    <Sheet title={t("aqTitle")} data-testid="audio-report">
      {rows.length === 0 ? (
        <Vacant title={t("aqNone")} hint={t("noCallsHint")} />
      ) : (
        <Table columns={["aqLegs", "aqPoor", "aqSilent", "aqLoss", "aqJitter"]} rows={rows} />
      )}
      <p className="soft">{t("aqScale")}</p>
    </Sheet>
  );
}

interface Row extends Pick<Http.LegQuality, "agent" | "trunk" | "mos"> {
  key: string;
  figures: ReactNode[];
}

function Table({ columns, rows }: { columns: Key[]; rows: Row[] }): ReactNode {
  const { t } = useText();
  const name = useNames();
  const party = ({ agent, trunk }: Row): string => {
    if (agent) return name("person", agent);
    return trunk ? t("aqTrunk", { name: name("trunk", trunk) }) : t("aqOther");
  };
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard has to scroll it
    <div className="wide" tabIndex={0}>
      <table className="list">
        <thead>
          <tr>
            <th>{t("aqParty")}</th>
            <th>{t("aqMos")}</th>
            {columns.map((column) => (
              <th key={column} className="number">
                {t(column)}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.map((row) => (
            <tr key={row.key}>
              <th scope="row">{party(row)}</th>
              <td>
                <Score mos={row.mos} />
              </td>
              {columns.map((column, place) => (
                <td key={column} className="number">
                  {row.figures[place]}
                </td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}

function Score({ mos }: { mos: Measured }): ReactNode {
  const { t } = useText();
  if (!mos) return <Mark tone="held">{t("aqSilent")}</Mark>;
  const label = (key: Key): string => `${mos.toFixed(2)} ${t(key)}`;
  if (mos >= GOOD_MOS) return <Mark tone="free">{label("aqGood")}</Mark>;
  return mos >= FAIR_MOS ? <Mark tone="held">{label("aqFair")}</Mark> : <Mark tone="talks">{label("aqPoor")}</Mark>;
}
