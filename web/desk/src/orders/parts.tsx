// Pieces of the pages of orders: an order in a line, its marks, files on their way in and out.

import "./orders.css";

import { Button, Image, Upload } from "antd";
import { useEffect, useState, type ReactNode } from "react";
import type { Http } from "tandem-client";

import { useDesk, useText } from "../context";
import { wrong } from "../desk";
import type { Colour } from "../frame/theme";
import { useNames } from "../names";
import { Mark, When } from "../parts";
import { save } from "../reports/workbook";
import type { Route, Takes } from "../routes";
import { useWrite } from "../write";
import { STATES, useWords } from "./words";

const FILE_BYTES_MAX = 25 << 20;
export const UPLOAD_WITHIN_MS = 300_000;

const TONES: Partial<Record<Http.OrderState, Colour>> = { closed: "away", callback: "free", working: "writes", split: "writes" };

export function Marks({ order }: { order: Http.WorkOrder }) {
  return <span className="row small"><Status order={order} /><Flags order={order} /></span>;
}

export function Status({ order }: { order: Http.WorkOrder }) {
  const { say } = useWords();
  return <Mark tone={TONES[order.state] ?? "rings"}>{say(STATES[order.ending ?? order.state])}</Mark>;
}

export function Flags({ order }: { order: Http.WorkOrder }) {
  const { t } = useWords();
  const waits = !order.answered;
  return (
    <>
      {waits && order.next_due < Date.now() && <Mark tone="talks">{t("orderOverdue")}</Mark>}
      {order.major && <Mark tone="talks">{t("orderMajor")}</Mark>}
      {waits && order.came_back && <Mark tone="held">{t("orderCameBack")}</Mark>}
      {waits && order.urged > 0 && <Mark tone="held">{t("orderUrged", { count: order.urged })}</Mark>}
      {order.state === "working" && order.extension === "asked" && <Mark tone="held">{t("orderAsksTime")}</Mark>}
    </>
  );
}

interface Listed {
  orders: Http.WorkOrder[];
  show: (number: number) => void;
  shown?: number | undefined;
  more?: (order: Http.WorkOrder) => ReactNode;
}

export function Lines({ orders, show, shown, more }: Listed) {
  const { t, content } = useWords();
  const name = useNames();
  return (
    <ul className="order-lines">
      {orders.map((order) => (
        <li key={order.number}>
          <button type="button" aria-current={order.number === shown} onClick={() => show(order.number)}>
            <span className="row"><b className="number">{order.number}</b>{name("order_type", order.type)}<Marks order={order} /></span>
            <span className="order-short">{content(order.text)}</span>
            <span className="row soft small">
              {order.unit && <span>{name("unit", order.unit)}</span>}
              {!order.answered && <span>{t("orderDue")} <When at={order.next_due} /></span>}
            </span>
          </button>
          {more?.(order)}
        </li>
      ))}
    </ul>
  );
}

export function Wrong({ error }: { error: unknown }) {
  return error ? <div role="alert" className="order-wrong">{wrong(error)}</div> : null;
}

/** A button that asks for a file. */
export function Pick({ label, isBusy, take, takesMany = false }: { label: string; isBusy: boolean; take: (file: File) => void; takesMany?: boolean }) {
  return <Upload multiple={takesMany} showUploadList={false} beforeUpload={(file) => (take(file), false)}><Button loading={isBusy}>{label}</Button></Upload>;
}

/** Stores a file at the node. What is too large does not begin to be. */
export function useUpload(): (file: File) => Promise<Http.Attachment> {
  const { api } = useDesk();
  const { t } = useText();
  return async (file) => {
    if (file.size > FILE_BYTES_MAX) throw new Error(t("orderTooLarge", { name: file.name }));
    const { hash } = await api.call("POST /files", { body: file }, { timeoutMs: UPLOAD_WITHIN_MS });
    return { hash, name: file.name };
  };
}

/** Uploads at once, so that sending the form takes no time. */
export function Attach({ files, add, remove }: { files: Http.Attachment[]; add: (file: Http.Attachment) => void; remove: (hash: string) => void }) {
  const upload = useUpload();
  const { t } = useText();
  const { isBusy, error, run } = useWrite({ isInline: true });
  const [come, setCome] = useState<Http.Attachment>();
  // By the form as it is now: people go on typing meanwhile.
  useEffect(() => void (come && files.every(({ hash }) => hash !== come.hash) && add(come)), [come]);
  const take = (file: File) => run(async () => setCome(await upload(file)));
  return (
    <div className="row" aria-busy={isBusy}>
      <Pick label={t("orderAttach")} isBusy={isBusy} take={take} />
      {files.map(({ hash, name }) => <Button key={hash} size="small" type="text" className="order-file" aria-label={`${t("remove")} ${name}`} onClick={() => remove(hash)}>{name} ✕</Button>)}
      <Wrong error={error} />
    </div>
  );
}

/** A form that Ctrl+Enter sends, too, but not while a file is on its way. */
export function Form({ send, children }: { send: () => void; children: ReactNode }) {
  return (
    <form
      className="order-form"
      onSubmit={(event) => (event.preventDefault(), event.currentTarget.querySelector("div[aria-busy=true]") ?? send())}
      onKeyDown={(event) => event.key === "Enter" && (event.ctrlKey || event.metaKey) && (event.preventDefault(), event.currentTarget.requestSubmit())}
    >
      {children}
    </form>
  );
}

export const isVoiceNote = (name: string) => name.startsWith("voice-note.");

/** Pictures, sound and video are shown, by what the node found in them. Everything else is saved. `atOnce`: without a click. */
export function Attached<R extends Route>({ route, input, name, atOnce = false }: { route: R; input: Takes<R>; name: string; atOnce?: boolean }) {
  const { api } = useDesk();
  const { isBusy, error, run } = useWrite({ isInline: true });
  const [shown, setShown] = useState<{ file: Blob; kind: string; at: string }>();
  useEffect(() => () => shown && URL.revokeObjectURL(shown.at), [shown]);
  const open = (isClicked: boolean) => run(async () => {
    const file = shown?.file ?? (await api.download(route, input));
    // What a browser has recorded is in the container of a video.
    const kind = file.type.replace(/^video/, isVoiceNote(name) ? "audio" : "video").split("/")[0]!;
    if (!shown && ["image", "audio", "video"].includes(kind)) setShown({ file, kind, at: URL.createObjectURL(file) });
    else if (isClicked) save(file, name);
  });
  useEffect(() => void (atOnce && open(false)), []);
  return (
    <div className="row">
      <Button size="small" className="order-file" loading={isBusy} onClick={() => open(true)}>{name}</Button>
      {shown?.kind === "image" && <Image src={shown.at} alt={name} width={240} />}
      {shown?.kind === "audio" && <audio src={shown.at} controls autoPlay={!atOnce} aria-label={name} />}
      {shown?.kind === "video" && <video src={shown.at} controls width={320} />}
      <Wrong error={error} />
    </div>
  );
}
