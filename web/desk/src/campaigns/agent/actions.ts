// The requests with which an agent takes, dials and gives back leads, and leaves the recorded message.

import { App } from "antd";
import type { Http } from "tandem-client";
import { Refused } from "../../api";
import { useDesk, useFloor, useText } from "../../context";
import { errorText } from "../../errors";
import { ownCall } from "../../floor";
import { refreshed } from "../../freshness";
import { useWords } from "../../orders/words";
import type { Call } from "../../routes";
import { useWrite } from "../../write";
import { AT_ONCE, pathOf } from "../api";
import { outcomeWords } from "../timeline";
import { dialledCall, openedCallback } from "./work";

export interface LeadActions {
  /** A request is running, or the agent is in a call. */
  isBusy: boolean;
  /** Takes this lead, or else the next one. */
  take: (campaign: number, lead?: number) => Promise<void>;
  dial: (lead: Http.CampaignLead) => Promise<void>;
  giveBack: (lead: Http.CampaignLead) => Promise<void>;
  leaveMessage: (call: string) => Promise<void>;
}

export function useLeadActions(): LeadActions {
  const desk = useDesk();
  const floor = useFloor();
  const { t, language } = useText();
  const { say } = useWords();
  const { message } = App.useApp();
  const { run: write, isBusy } = useWrite();

  /** A refusal names its calling rule by a code. */
  function explain(error: unknown): never {
    if (!(error instanceof Refused)) throw error;
    throw new Error(errorText(language, error.body, (rule) => say(outcomeWords(rule))));
  }

  /** It stays busy until the page shows the new work, so that no key acts on the old. */
  const run = async (request: (call: Call) => Promise<unknown>): Promise<void> =>
    void (await write((call) => request(call).catch(explain).finally(refreshed)));

  return {
    isBusy: isBusy || floor.offer !== undefined || ownCall(floor) !== undefined,
    take: (campaign, lead) =>
      run(async (call) => {
        const { current } = await call(
          "POST /campaigns/{campaign}/next",
          { path: { campaign }, query: { lead: lead ?? null } },
          AT_ONCE,
        );
        openedCallback.set(current?.lead.state === "callback" ? current : undefined);
        if (!current) void message.info(t("leadNoneDue"));
      }),
    dial: (lead) =>
      run(async (call) => {
        // If the headset does not connect either, the server's refusal says that nobody can talk.
        if (!(await desk.hasPhone())) await desk.takePhone();
        desk.operate("expectCall");
        const { current } = await call("POST /campaigns/{campaign}/leads/{lead}/dial", { path: pathOf(lead) }, AT_ONCE);
        dialledCall.set(current?.call ?? undefined);
      }),
    leaveMessage: (id) =>
      run(async (call) => {
        await call("POST /campaigns/calls/{id}/message", { path: { id } });
        void message.success(t("leadMessagePlays"));
      }),
    giveBack: async (lead) => {
      if (lead.state === "callback") openedCallback.set(undefined);
      else
        await run((call) => call("DELETE /campaigns/{campaign}/leads/{lead}/claim", { path: pathOf(lead) }, AT_ONCE));
    },
  };
}
