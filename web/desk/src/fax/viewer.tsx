// The dialog in which a fax is read, rotated, annotated and stamped. The original never changes.

import { Button, Checkbox, Input, Modal, Segmented } from "antd";
import { type PointerEvent, type ReactElement, useRef, useState } from "react";
import type { Http } from "tandem-client";

import { useDesk, useText } from "../context";
import { useForm } from "../form";
import { act } from "../inbox/asking";
import { Pick, useUpload, Wrong } from "../orders/parts";
import { save } from "../reports/workbook";
import type { Call } from "../routes";
import { useWrite } from "../write";
import { type Annotation, annotated, drawLine, type Point, sealOf } from "./drawing";
import { Pager, Paper } from "./paper";
import { type FaxPage, writePdf } from "./pdf";
import { SendFax } from "./send";

const TOOLS = { read: "faxRead", pen: "faxPen", text: "faxText", stamp: "faxStamp", seal: "faxSeal" } as const;
type Tool = keyof typeof TOOLS;

interface Props {
  detail: Http.ConversationDetail;
  said: Http.Said;
  pages: FaxPage[];
  mayAct: boolean;
  close: () => void;
}

function pointOf({ currentTarget: canvas, clientX, clientY }: PointerEvent<HTMLCanvasElement>): Point {
  const { left, top, width } = canvas.getBoundingClientRect();
  const scale = canvas.width / width / (canvas.getContext("2d")?.getTransform().a ?? 1);
  return [Math.round((clientX - left) * scale), Math.round((clientY - top) * scale)];
}

export function Viewer({ detail: { conversation, messages }, said, pages, mayAct, close }: Props): ReactElement {
  const { person } = useDesk();
  const { t } = useText();
  const upload = useUpload();
  const { isBusy, error, run } = useWrite({ isInline: true });
  const [index, setIndex] = useState(0);
  const [isZoomed, setZoomed] = useState(false);
  const [tool, setTool] = useState<Tool>("read");
  const [words, setWords] = useState({ text: "", stamp: t("faxStampReceived") });
  const { value: seal, set: keepSeal } = useForm({ name: "fax.seal", saved: "" });
  const draft = `conversation.${conversation.number}.fax.${said.number}`;
  const { value: byPage, set: keep } = useForm<Record<number, Annotation[]>>({ name: `${draft}.marks`, saved: {} });
  const [sending, setSending] = useState<Partial<Http.NewFax>>();
  const line = useRef<Point[]>(undefined);
  const annotations = byPage[index] ?? [];
  const isAnnotated = Object.values(byPage).some(({ length }) => length > 0);
  const name = `fax-${said.conversation}${isAnnotated ? "-annotated" : ""}.pdf`;
  const add = (annotation: Annotation): void => keep({ ...byPage, [index]: [...annotations, annotation] });

  function place(at: Point): void {
    const signature = `${person.name} ${new Date().toLocaleDateString("sv")}`;
    if (tool === "text" && words.text.trim()) add({ tool, at, text: words.text });
    if (tool === "stamp") add({ tool, at, text: words.stamp, signature });
    if (tool === "seal" && seal) add({ tool, at, picture: seal });
  }

  function press(event: PointerEvent<HTMLCanvasElement>): void {
    if (event.button !== 0) return;
    place(pointOf(event));
    if (tool !== "pen") return;
    event.currentTarget.setPointerCapture(event.pointerId);
    line.current = [pointOf(event), pointOf(event)];
  }

  function move(event: PointerEvent<HTMLCanvasElement>): void {
    const context = event.currentTarget.getContext("2d");
    line.current?.push(pointOf(event));
    if (line.current && context) drawLine(context, line.current.slice(-2));
  }

  function release(): void {
    if (line.current) add({ tool: "pen", points: line.current });
    line.current = undefined;
  }

  async function copy(): Promise<File> {
    const all: FaxPage[] = [];
    for (const [at, page] of pages.entries()) all.push(await annotated(page, byPage[at] ?? []));
    return new File([writePdf(all)], name, { type: "application/pdf" });
  }

  async function saveAsNote(call: Call): Promise<void> {
    await act(call, conversation.number, { verb: "whisper", files: [await upload(await copy())] });
    close();
  }

  async function send(forward: boolean): Promise<void> {
    const { number, kind, channel, recipient, address } = conversation;
    const files = [await upload(await copy())];
    const to = forward || (address === "anonymous" && !recipient) ? "" : (recipient ?? address);
    const seen = messages.at(-1)?.number ?? 0;
    // A fax that was merged into a conversation of another channel is forwarded as a new one.
    setSending(kind === "fax" ? { channel, conversation: number, forward, to, files, seen } : { files });
  }

  function sent(): void {
    keep({});
    close();
  }

  if (sending) {
    const own = `${draft}.${sending.forward}.${sending.files?.[0]?.hash}`;
    return <SendFax draft={own} initial={sending} close={() => setSending(undefined)} sent={sent} />;
  }
  return (
    <Modal open centered title={`${t("fax")} ${said.conversation}`} width={980} footer={null} onCancel={close}>
      <div className="stack" data-testid="fax-viewer">
        <div className="row">
          <Pager index={index} count={pages.length} show={setIndex} />
          <Button onClick={() => add({ tool: "rotate" })}>{t("faxRotate")}</Button>
          <Button
            disabled={annotations.length === 0}
            onClick={() => keep({ ...byPage, [index]: annotations.slice(0, -1) })}
          >
            {t("undo")}
          </Button>
          <Checkbox checked={isZoomed} onChange={(event) => setZoomed(event.target.checked)}>
            {t("faxZoom")}
          </Checkbox>
        </div>
        <div className="row">
          <Segmented
            aria-label={t("faxTool")}
            value={tool}
            options={Object.entries(TOOLS).map(([value, key]) => ({ value: value as Tool, label: t(key) }))}
            onChange={setTool}
          />
          {(tool === "text" || tool === "stamp") && (
            <Input
              className="fax-words"
              aria-label={t("faxWords")}
              placeholder={t("faxWords")}
              value={words[tool]}
              onChange={(event) => setWords({ ...words, [tool]: event.target.value })}
            />
          )}
          {tool === "seal" && (
            <Pick label={t("faxChooseSeal")} isBusy={false} take={(file) => run(() => sealOf(file).then(keepSeal))} />
          )}
          {(tool === "text" || tool === "stamp" || (tool === "seal" && seal)) && (
            <span className="soft">{t("faxPlace")}</span>
          )}
        </div>
        <div className="fax-tray">
          <Paper
            pages={pages}
            index={index}
            annotations={annotations}
            tabIndex={0}
            isZoomed={isZoomed}
            data-draws={tool !== "read"}
            onPointerDown={press}
            onPointerMove={move}
            onLostPointerCapture={release}
            onKeyDown={({ key }) => key === "Enter" && place([1400, 150 * (annotations.length + 1)])}
          />
        </div>
        <Wrong error={error} />
        <div className="row">
          {mayAct && conversation.kind === "fax" && (
            <Button type="primary" loading={isBusy} onClick={() => run(() => send(false))}>
              {t("faxReply")}
            </Button>
          )}
          {mayAct && <Button onClick={() => run(() => send(true))}>{t("faxForward")}</Button>}
          <Button disabled={!isAnnotated} onClick={() => run(saveAsNote)}>
            {t("faxSaveNote")}
          </Button>
          <Button onClick={() => run(async () => save(await copy(), name))}>{t("faxDownload")}</Button>
        </div>
      </div>
    </Modal>
  );
}
