// Voicemail and calls to return: one's own, and those of the queues that one serves or supervises.

import "./messages.css";

import { Button, Select } from "antd";
import { type ReactElement, useEffect, useRef, useState } from "react";

import { useFilters } from "../address";
import { Avatar } from "../avatar";
import { CallerLink } from "../calls/caller-link";
import { Recording } from "../calls/recording";
import { ChannelIcon } from "../channel-icon";
import { useColleagues, useFormerNames } from "../colleagues";
import { useCommand, useDesk, useFloor, useText } from "../context";
import { isTraceable } from "../customers/links";
import { More } from "../customers/more";
import { useShown } from "../desk";
import { ownCall } from "../floor";
import { nameIn } from "../house";
import { type Paged, usePages } from "../paging";
import { Head, Sheet, Vacant, When } from "../parts";
import { refresh } from "../query";
import type { Callback, Message } from "../records";
import { roleIn } from "../rights";
import { TabBar } from "../tab-bar";
import { clock } from "../text";
import { ALL, MESSAGES, useMailboxSign, WAITING } from "./count";

const EVERY_MS = 30_000;
const WEEK_MS = 7 * 24 * 3_600_000;
/** The server lists no more missed calls than this. */
const CALLBACKS_MAX = 1_000;
const KINDS = { "missed-call": "messageMissedCall", "cut-off": "messageCutOff" } as const;

/** A list that is also fetched again when `sign` changes. */
function useList<T>(path: string, sign: unknown): Paged<T> {
  const last = useRef(sign);
  useEffect(() => {
    if (last.current !== sign) void refresh(path);
    last.current = sign;
  }, [path, sign]);
  return usePages<T>(path, EVERY_MS);
}

export default function VoicemailPage(): ReactElement {
  const { t } = useText();
  const { last } = useFloor();
  const [filters, setFilters] = useFilters();
  const tab = ["all", "callbacks"].find((name) => name === filters["tab"]) ?? "new";
  const owner = filters["person"];
  const [from] = useState(() => Date.now() - WEEK_MS);
  const callbacks = useList<Callback>(`/api/v1/callbacks?from=${from}`, last?.call.id);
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
          { value: "callbacks", label: counted(t("toCallBack"), callbacks.items?.length) },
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
  const former = useFormerNames(isShown)?.people ?? {};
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
  const { queues } = useFloor();
  const command = useCommand();
  const house = useShown(useDesk().directory.house);
  const whose = owner ? `&person=${encodeURIComponent(owner)}` : "";
  const list = useList<Message>((isAll ? ALL : WAITING) + whose, useMailboxSign());
  const me = useDesk().person.agent;
  const former = useFormerNames(list.items?.some(({ person }) => person && person !== me) ?? false)?.people;
  // An administrator's list also has the mailboxes of people who are suspended or have left.
  const mailbox = (person: string): string =>
    person === me && !owner ? t("messageForYou") : (former?.[person] ?? nameIn(house, person));

  function row(message: Message): ReactElement {
    const { id, kind, call, number, name, left, queue, person, length_ms, handled, handled_by } = message;
    const who = name ?? number;
    const handle = (): void => void command({ do: "handle-message", message: id }).then(() => refresh(MESSAGES));
    return (
      <li key={id}>
        <Avatar name={name ?? ""} />
        <div className="voicemail-who">
          <CallerLink caller={{ number, ...(name && { name }) }} call={call} />
          <div className="soft">
            <ChannelIcon kind={kind === "voicemail" ? "voicemail" : "call"} />
            <When at={left} /> · {person ? mailbox(person) : (queues[queue]?.name ?? queue)} ·{" "}
            {kind === "voicemail" ? <span className="number">{clock(length_ms)}</span> : t(KINDS[kind])}
          </div>
        </div>
        {kind === "voicemail" && <Recording id={id} label={who} showsTranscript={!isAll} />}
        <CallBack number={number} who={who} />
        {handled ? (
          <span className="soft">
            {handled_by ? t("dealtWithBy", { who: nameIn(house, handled_by) }) : t("dealtWith")}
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

function Callbacks({ list }: { list: Paged<Callback> }): ReactElement {
  const { t } = useText();
  const { queues } = useFloor();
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
                <When at={entered} /> · {queues[queue]?.name ?? queue} ·{" "}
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
      onClick={() => void command({ do: "dial", to: number })}
    >
      {t("voicemailCallBack")}
    </Button>
  ) : null;
}
