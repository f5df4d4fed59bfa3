// Whose conversation one is in as a supervisor, who hears one, and how to stop.

import { Button, Segmented } from "antd";
import type { SupervisionMode } from "tandem-client";

import { useCommand, useDesk, useText } from "../context";
import { useShown } from "../desk";
import { customerOf, type Call } from "../floor";
import { nameIn } from "../house";
import { Since } from "../parts";

const HEARD = { listen: "hearsNobody", whisper: "hearsAgent", barge: "hearsBoth" } as const;

export function Supervising({ call }: { call: Call }) {
  const desk = useDesk();
  const { t } = useText();
  const does = useCommand();
  const house = useShown(desk.directory.house);
  const { of, mode } = call.supervisedBy!;
  const customer = customerOf(call);
  const places = { agent: nameIn(house, of), who: customer.name ?? customer.number };
  return (
    <section className="sheet desk-now desk-listens" data-testid="supervising" data-mode={mode}>
      <div className="desk-lead">
        <div className="desk-whom">{t("listensTo", places)}</div>
        <span className="number"><Since from={call.since} /></span>
      </div>
      <p className="desk-say">{t(HEARD[mode], places)}</p>
      <div className="desk-deeds">
        <Segmented<SupervisionMode>
          size="large" value={mode} aria-label={t("supervise")} onChange={(mode) => void does({ do: "supervise", agent: of, mode })}
          options={[{ value: "listen", label: t("listen") }, { value: "whisper", label: t("whisper") }, { value: "barge", label: t("barge") }]}
        />
        <Button size="large" onClick={() => void does({ do: "take-over", agent: of })}>{t("takeOver")}</Button>
        <Button className="last" size="large" danger type="primary" onClick={() => void does({ do: "hang-up", call: call.id })}>{t("stopHearing")}</Button>
      </div>
    </section>
  );
}
