// Voicemail and calls to return: one's own, and those of the queues that one serves or supervises.

import "./messages.css";

import { Button, Select } from "antd";
import { type ReactElement, useState } from "react";
import type { Http } from "tandem-client";

import { useFilters } from "../address";
import { Avatar } from "../avatar";
import { CallerLink } from "../calls/caller-link";
import { Recording } from "../calls/recording";
import { ChannelIcon } from "../channel-icon";
import { useColleagues } from "../colleagues";
import { useCommand, useDesk, useFloor, useText } from "../context";
import { isTraceable } from "../customers/links";
import { More } from "../customers/more";
import { asCustomer } from "../dial-string";
import { ownCall } from "../floor";
import { useNames } from "../names";
import { Head, Sheet, Vacant, When } from "../parts";
import { type Paged, usePagedRead, useRead } from "../read";
import { roleIn } from "../rights";
import { TabBar } from "../tab-bar";
import { clock } from "../text";

const WEEK_MS = 7 * 24 * 3_600_000;
/** The server lists no more missed calls than this. */
const CALLBACKS_MAX = 1_000;

export default function VoicemailPage(): ReactElement {
  const { t } = useText();
  const [filters, setFilters] = useFilters();
  const tab = ["all", "callbacks"].find((name) => name === filters["tab"]) ?? "new";
  const owner = filters["person"];
  const [from] = useState(() => Date.now() - WEEK_MS);
  const callbacks = usePagedRead("GET /callbacks", { query: { from } });
  const counted = (label: string, count?: number): string => (count ? `${label} (${count})` : label);
  return (
    <>
      <Head title={t("messages")}>
        <MailboxChoice owner={owner} choose={(person) => setFilters({ person, recording: undefined })} />
      </Head>
      <TabBar
        label={t("messages")}
        value={tab}
        onChange={(value) => setFilters({ tab: value === "new" ? undefined : value, recording: undefined })}
        tabs={[
          { value: "new", label: t("voicemailNew") },
          { value: "all", label: t("voicemailAll") },
          { value: "callbacks", label: counted(t("missedCalls"), callbacks.items?.length) },
        ]}
      />
      {filters["recording"] && (
        <Sheet title={t("transcriptVoicemailFound")}>
          <div className="stack">
            <Recording key={filters["recording"]} id={filters["recording"]} showsTranscript />
          </div>
        </Sheet>
      )}
      {tab === "callbacks" ? (
        <Callbacks list={callbacks} />
      ) : (
        <Voicemail key={`${tab} ${owner}`} isAll={tab === "all"} owner={owner} />
      )}
    </>
  );
}

/** Administrators can open anybody's mailbox, also that of somebody who has left. */
function MailboxChoice(props: {
  owner: string | undefined;
  choose: (person: string | undefined) => void;
}): ReactElement | null {
  const { t } = useText();
  const isShown = roleIn(useDesk().person, "system") === "administrator";
  const former = useRead("GET /team/former", isShown ? {} : undefined).answer?.people ?? {};
  const hasLeft = Object.hasOwn(former, props.owner ?? "");
  const { showSearch, options } = useColleagues({ chosen: hasLeft ? [] : [props.owner], isShown });
  if (!isShown) return null;
  return (
    <Select<string | null>
      allowClear
      showSearch={showSearch}
      aria-label={t("personsMailbox")}
      placeholder={t("personsMailbox")}
      style={{ width: 220 }}
      options={[...options, ...Object.entries(former).map(([value, label]) => ({ value, label }))]}
      value={props.owner ?? null}
      onChange={(person) => props.choose(person ?? undefined)}
    />
  );
}

function Voicemail({ isAll, owner }: { isAll: boolean; owner: string | undefined }): ReactElement {
  const { t } = useText();
  const command = useCommand();
  const nameOf = useNames();
  const query = { kind: "all", personal: true, waiting: isAll ? null : true, person: owner ?? null } as const;
  const list = usePagedRead("GET /messages", { query });
  const me = useDesk().person.agent;
  // An administrator's list also has the mailboxes of people who are suspended or have left.
  const mailbox = (person: string): string => (person === me && !owner ? t("messageForYou") : nameOf("person", person));

  function row(message: Http.MessageView): ReactElement {
    const { id, kind, call, number, name, left, queue, person, length_ms, handled, handled_by } = message;
    const who = name ?? number;
    const handle = (): void => void command({ do: "handle-message", message: id });
    return (
      <li key={id}>
        <Avatar name={name ?? ""} />
        <div className="voicemail-who">
          <CallerLink caller={{ number, ...(name && { name }) }} call={call} />
          <div className="soft">
            <ChannelIcon kind={kind === "voicemail" ? "voicemail" : "call"} />
            <When at={left} /> · {person ? mailbox(person) : nameOf("queue", queue)} ·{" "}
            {kind === "voicemail" ? (
              <span className="number">{clock(length_ms)}</span>
            ) : (
              t(kind === "cut-off" ? "messageCutOff" : "messageMissedCall")
            )}
          </div>
        </div>
        {kind === "voicemail" && <Recording id={id} label={who} showsTranscript={!isAll} />}
        <CallBack number={number} who={who} />
        {handled ? (
          <span className="soft">
            {handled_by ? t("dealtWithBy", { who: nameOf("person", handled_by) }) : t("dealtWith")}
          </span>
        ) : (
          <Button size="small" aria-label={`${t("markHandled")} ${who}`} onClick={handle}>
            {t("markHandled")}
          </Button>
        )}
      </li>
    );
  }

  return (
    <Sheet data-testid="voicemail">
      {list.items?.length === 0 && (
        <Vacant title={t(isAll ? "noVoicemail" : "noMessages")} hint={t("noMessagesHint")} />
      )}
      <ul className="voicemail">{list.items?.map(row)}</ul>
      <More of={list} />
    </Sheet>
  );
}

function Callbacks({ list }: { list: Paged<Http.Callback> }): ReactElement {
  const { t } = useText();
  const nameOf = useNames();
  return (
    <Sheet data-testid="callbacks">
      {list.items?.length === 0 ? (
        <Vacant title={t("nobodyToCallBack")} hint={t("toCallBackHint")} />
      ) : (
        <p className="soft">{t("toCallBackHint")}</p>
      )}
      <ul className="voicemail">
        {list.items?.map(({ call, number, name, queue, entered, why, waited_ms }) => (
          <li key={`${call} ${queue}`}>
            <Avatar name={name ?? ""} />
            <div className="voicemail-who">
              <CallerLink caller={{ number, ...(name && { name }) }} call={call} />
              <div className="soft">
                <ChannelIcon kind="call" />
                <When at={entered} /> · {nameOf("queue", queue)} ·{" "}
                {t(why === "abandoned" ? "whyAbandoned" : "whyCongested", { time: clock(waited_ms) })}
              </div>
            </div>
            <CallBack number={number} who={name ?? number} />
          </li>
        ))}
      </ul>
      {list.items?.length === CALLBACKS_MAX && <p className="soft">{t("callbacksCut", { count: CALLBACKS_MAX })}</p>}
      <More of={list} />
    </Sheet>
  );
}

function CallBack({ number, who }: { number: string; who: string }): ReactElement | null {
  const { t } = useText();
  const command = useCommand();
  const isInCall = ownCall(useFloor()) !== undefined;
  return isTraceable(number) ? (
    <Button
      size="small"
      disabled={isInCall}
      aria-label={`${t("voicemailCallBack")} ${who}`}
      onClick={() => void command({ do: "dial", to: asCustomer(number) })}
    >
      {t("voicemailCallBack")}
    </Button>
  ) : null;
}
