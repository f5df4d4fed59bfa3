// A supervisor's controls while monitoring a call.

import { Button, Segmented } from "antd";
import type { ReactNode } from "react";
import type { SupervisionMode } from "tandem-client";

import { useParty } from "../agent/who";
import { useCommand, useText } from "../context";
import { type Call, can } from "../floor";
import { useNames } from "../names";
import { Since } from "../parts";
import { useShortcuts } from "./shortcuts";

const HEARD_BY = { listen: "hearsNobody", whisper: "hearsAgent", barge: "hearsBoth" } as const;
const MODES: SupervisionMode[] = ["listen", "whisper", "barge"];

export function Supervision({ call, of, mode }: { call: Call; of: string; mode: SupervisionMode }): ReactNode {
  const { t } = useText();
  const run = useCommand();
  const nameOf = useNames();
  const { name, number } = useParty(call);
  const names = { agent: nameOf("person", of), who: name ?? number };
  const stop = (): Promise<boolean> => run({ do: "hang-up", call: call.id });
  useShortcuts({ KeyE: stop });
  return (
    <div className="bar-call" data-testid="supervising" data-mode={mode}>
      <div className="bar-party">
        <b>{t("listensTo", names)}</b>
        <div className="bar-details">
          <Since from={call.since} />
          <span>{t(HEARD_BY[mode], names)}</span>
        </div>
      </div>
      <div className="bar-actions">
        <Segmented<SupervisionMode>
          value={mode}
          aria-label={t("supervise")}
          onChange={(mode) => void run({ do: "supervise", agent: of, mode })}
          options={MODES.map((value) => ({ value, label: t(value) }))}
        />
        <Button disabled={!can(call, "take-over")} onClick={() => void run({ do: "take-over", agent: of })}>
          {t("takeOver")}
        </Button>
        <Button danger type="primary" title="Alt+E" onClick={stop}>
          {t("stopHearing")}
        </Button>
      </div>
    </div>
  );
}
