// The open callbacks of one campaign or of all, with what stands in their way. Managers move, assign and cancel them.

import { App, Button, Input, Modal, Popconfirm, Spin } from "antd";
import { type ReactElement, useState } from "react";
import type { Http } from "tandem-client";
import { linkTo } from "../../address";
import { useText } from "../../context";
import type { Colour } from "../../frame/theme";
import { useNames } from "../../names";
import { Wrong } from "../../orders/parts";
import { Mark, Sheet, Vacant, When } from "../../parts";
import { usePagedRead } from "../../read";
import type { Key } from "../../text";
import { useWrite } from "../../write";
import { sentenceOf } from "../api";
import { Labelled, Table } from "../parts";
import { AgentSelect } from "./agent-select";

type Callback = Http.CampaignCallback;

/** A callback becomes late without a write. */
const CLOCK = { everyMs: 5_000, throttleMs: 5_000 };

const HEADINGS: Key[] = ["customer", "promiseTime", "state", "promiseAgent", "actions"];

export function Callbacks({ campaign }: { campaign?: number }): ReactElement {
  const { t } = useText();
  const { items, error, isFetching, more } = usePagedRead(
    "GET /campaigns/callbacks",
    { query: { campaign: campaign ?? null } },
    CLOCK,
  );
  const [moving, setMoving] = useState<Callback>();
  const first = items?.[0];
  return (
    <Sheet data-testid="promised-callbacks">
      <Wrong error={error} />
      {!items && !error && <Spin />}
      {items?.length === 0 && <Vacant title={t("promiseNone")} hint={t("promiseNoneHint")} />}
      {first && <p className="soft">{t("promiseHelp", { minutes: first.outlook.grace_minutes })}</p>}
      {first && (
        <Table title="callbacks" headings={HEADINGS}>
          {items?.map((callback) => (
            <Row
              key={callback.lead}
              callback={callback}
              showsCampaign={campaign === undefined}
              move={() => setMoving(callback)}
            />
          ))}
        </Table>
      )}
      {more && (
        <Button disabled={isFetching} onClick={more}>
          {t("showMore")}
        </Button>
      )}
      {moving && <Reschedule callback={moving} close={() => setMoving(undefined)} />}
    </Sheet>
  );
}

function stateOf({ outlook, is_late, agent_has_left }: Callback): [Key, Colour] {
  if (!outlook.due_ms) return ["promiseImpossible", "talks"];
  if (is_late) return ["promiseLate", "talks"];
  if (outlook.rule) return ["promiseAtRisk", "held"];
  return agent_has_left ? ["promiseAgentLeft", "held"] : ["promiseOnTime", "free"];
}

interface RowProps {
  callback: Callback;
  showsCampaign: boolean;
  move: () => void;
}

function Row({ callback, showsCampaign, move }: RowProps): ReactElement {
  const { t } = useText();
  const { run, isBusy } = useWrite();
  const nameOf = useNames();
  const { name, phone, outlook, booked_by, is_closed } = callback;
  const [label, tone] = stateOf(callback);
  const who = name || phone;
  const path = { campaign: callback.campaign, lead: callback.lead };
  return (
    <tr>
      <th scope="row">
        <a href={`${linkTo.campaign(callback.campaign)}/leads/${callback.lead}`}>{who}</a>
        {name && <div className="soft small">{phone}</div>}
        {showsCampaign && <div className="soft small">{callback.campaign_name}</div>}
      </th>
      <td>
        <When at={callback.promised_ms} />
        {booked_by && <div className="soft small">{t("promiseBy", { who: nameOf("person", booked_by) })}</div>}
      </td>
      <td>
        <Mark tone={tone}>{t(label)}</Mark>
        <div className="soft small">{nameOf.of(sentenceOf(outlook))}</div>
        {callback.agent_has_left && outlook.due_ms && <div className="soft small">{t("promiseAgentLeftHelp")}</div>}
        {outlook.due_ms && outlook.due_ms > outlook.asked_ms ? (
          <div className="soft small">
            {t("promiseEarliest")} <When at={outlook.due_ms} />
          </div>
        ) : null}
      </td>
      <td>
        <AgentSelect
          label={t("promiseAgentOf", { who })}
          disabled={isBusy || is_closed || outlook.rule === "held"}
          agent={callback.agent}
          choose={(agent) =>
            run((call) => call("PUT /campaigns/{campaign}/leads/{lead}/agent", { path, json: { agent } }))
          }
        />
      </td>
      <td>
        <div className="row">
          <Button size="small" disabled={is_closed} aria-label={`${t("promiseMove")} ${who}`} onClick={move}>
            {t("promiseMove")}
          </Button>
          <Popconfirm
            title={t("promiseCancelAsk", { who })}
            description={!is_closed && t("promiseCancelHelp")}
            okText={t("promiseCancel")}
            cancelText={t("promiseKeep")}
            okButtonProps={{ danger: true }}
            onConfirm={() => run((call) => call("DELETE /campaigns/{campaign}/leads/{lead}/callback", { path }))}
          >
            <Button size="small" disabled={isBusy} aria-label={`${t("promiseCancel")} ${who}`}>
              {t("promiseCancel")}
            </Button>
          </Popconfirm>
        </div>
      </td>
    </tr>
  );
}

function Reschedule({ callback, close }: { callback: Callback; close: () => void }): ReactElement {
  const { t } = useText();
  const nameOf = useNames();
  const { message } = App.useApp();
  const { run, isBusy, error } = useWrite({ isInline: true });
  const [time, setTime] = useState("");
  const save = (): Promise<boolean> =>
    run(async (call) => {
      const [path, json] = [{ campaign: callback.campaign, lead: callback.lead }, { at_ms: new Date(time).getTime() }];
      const booked = await call("PUT /campaigns/{campaign}/leads/{lead}/callback", { path, json });
      if (booked.due_ms && booked.due_ms !== json.at_ms)
        void message.warning(`${nameOf.of(sentenceOf(booked))} ${t("promiseMoved")}`, 8);
      close();
    });
  return (
    <Modal
      open
      title={t("promiseMove") + t("colon") + (callback.name || callback.phone)}
      okText={t("promiseMove")}
      okButtonProps={{ disabled: !time || isBusy }}
      onOk={save}
      onCancel={close}
    >
      <div className="stack">
        <Labelled label={t("promiseNewTime")}>
          <Input
            type="datetime-local"
            max="2999-12-31T23:59"
            value={time}
            onChange={({ target }) => setTime(target.value)}
            onPressEnter={() => time && save()}
          />
        </Labelled>
        <Wrong error={error} />
      </div>
    </Modal>
  );
}
