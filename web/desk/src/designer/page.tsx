// Flows as graphs: what a caller hears and where the keys lead, edited, tried and saved.
//
// What is typed at a step is in the draft at once; another step can be opened without losing anything.

import "@xyflow/react/dist/style.css";
import "../admin/admin.css";
import "./designer.css";

import { Background, Controls, Handle, Position, ReactFlow, type Edge, type Node, type NodeProps, type ReactFlowInstance, useNodesState } from "@xyflow/react";
import { Alert, Button, Input, Segmented, Select, Spin } from "antd";
import { useContext, useEffect, useMemo, useRef, useState } from "react";

import { useFilters, usePathParts } from "../address";
import type { Entry, FlowFile } from "../admin/types";
import { botStep, slotLabel, slotsOf, taskChoices, taskTitle, textIn, type Wording } from "../admin/bot/model";
import { destinationName } from "../admin/destinations";
import { Editor } from "../admin/editor";
import { flowChoices, idFrom, type Choice } from "../admin/entries";
import { Choices, Fields, Row } from "../admin/field";
import { faultText } from "../admin/faults";
import { ObjectHistory } from "../admin/object-history";
import { type Catalog, useCatalog } from "../admin/objects";
import { Uses } from "../admin/uses";
import { word, wordOf } from "../admin/words";
import { useText } from "../context";
import { Head, Sheet, Vacant } from "../parts";
import { useRead } from "../read";
import type { Language } from "../text";
import { FlowActions } from "./actions";
import { useCurrentDraft, useFlows } from "./drafts";
import { connecting, free, links, places, renamed, revealing } from "./graph";
import { FlowSpeech } from "./speech";
import { listens, SPOKEN_TARGETS, STEPS, TARGETS } from "./steps";
import { Trial } from "./trial";
import { UndoButtons } from "./undo";

interface Box extends Record<string, unknown> {
  name: string;
  step: Entry;
  file: FlowFile;
  isStart: boolean;
  isNow: boolean;
  isWrong: boolean;
}

const TYPES = { step: StepBox };

/** A name that no step has. */
const unused = (steps: Record<string, Entry>, kind: string) => idFrom(kind, Object.keys(steps), "step").replaceAll("-", "_");

const FIRST = 'start = "hello"\n\n[steps.hello]\ndo = "answer"\nnext = "end"\n\n[steps.end]\ndo = "hang_up"\n';

export default function DesignerPage() {
  const { t, language } = useText();
  const [{ drafts }, draft] = [useFlows(), useCurrentDraft()];
  const catalog = useCatalog();
  const [, chosen] = usePathParts();
  const [{ view, step: selected }, filter] = useFilters();
  const isText = view === "text";
  // Steps are also selected after the node has answered, when another flow or page may be open.
  const shown = useRef<{ chosen: string | undefined; selected: string | undefined; filter: typeof filter }>(undefined);
  useEffect(() => {
    shown.current = { chosen, selected, filter };
    return () => (shown.current = undefined);
  });
  function select(step: string | undefined, insteadOf?: string): void {
    const open = shown.current;
    if (!open || open.chosen !== chosen || (insteadOf && open.selected !== insteadOf)) return;
    setAdded((name) => (name === step ? name : undefined));
    open.filter({ step }, { replace: true });
  }
  const [added, setAdded] = useState<string>();
  const [restored, setRestored] = useState(0);
  const [now, setNow] = useState<string>();
  const [name, setName] = useState("");
  const databases = useRead("GET /flows/databases", {}).answer;
  if (!draft) return <Spin />;
  const flows = Object.keys(draft.flows);
  const flow = chosen && draft.flows[chosen] !== undefined ? chosen : flows[0];
  const file = (flow && draft.steps[flow]) || {};
  const faults = draft.faults.filter((fault) => fault.flow === flow);
  // A step that was just added has no errors until it is edited or left.
  const isUnfilled = !isText && added !== undefined && Object.keys(file.steps?.[added] ?? {}).length === 1;
  const errors = [draft.error ?? [], isUnfilled ? [] : faults.map((fault) => faultText(language, catalog, fault))].flat();
  const hasSpeech = Object.values(file.steps ?? {}).some(listens) || [...SPOKEN_TARGETS, "announce"].some((key) => key in file);
  const id = idFrom(name, [...flows, ...catalog.taken("flow")], "flow");

  async function begin() {
    const title = `title = ${JSON.stringify(name)}\nlanguage = "${language}"\n`;
    if (await drafts.rewrite(id, () => title + FIRST)) {
      location.hash = `#/admin/flow/${id}`;
      setName("");
    }
  }

  return (
    <Choices value={designed(catalog, file, databases, language)}>
      <Head title={t("flows")}>{flow && <FlowActions flow={flow} />}</Head>
      <div className="row flow-flows">
        <Select aria-label={t("flow")} style={{ width: 220 }} value={flow ?? null} onChange={(flow: string) => (location.hash = `#/admin/flow/${encodeURIComponent(flow)}`)} options={flowChoices(draft).filter(({ value }) => flows.includes(value))} />
        <Segmented<boolean> value={isText} onChange={(to) => filter({ view: to ? "text" : undefined })} options={[{ value: false, label: t("graph") }, { value: true, label: t("text") }]} />
        {botStep(file) && <a href={`#/admin/bot/${flow}`}>{t("editBotTasks")}</a>}
        <span className="set-line">
          <Input aria-label={t("newFlow")} placeholder={t("newFlow")} style={{ width: 180 }} value={name} onChange={(event) => setName(event.target.value)} onPressEnter={() => name && void begin()} />
          <Button disabled={!name} onClick={() => void begin()}>{t("add")}</Button>
        </span>
      </div>
      {flow ? (
        <div className="flow-designer">
          <div>
            {isText ? (
              <Editor key={`${flow} ${draft.bases[flow]}`} label={flow} text={draft.flows[flow]!} faults={faults} write={(text) => void drafts.change(flow, () => ({ before: draft.bases[flow], text }))} />
            ) : (
              <Graph
                key={flow} flow={flow} file={file} now={now} wrong={isUnfilled ? [] : faults.flatMap(({ step }) => step ?? [])} selected={selected} select={select}
                onAdd={setAdded} onRestored={() => setRestored((times) => times + 1)}
              />
            )}
            <div className="set-faults">{[...new Set(errors)].map((error) => <Alert key={error} type="error" showIcon title={error} />)}</div>
          </div>
          <div className="stack">
            {!isText && selected && file.steps?.[selected] && <StepForm key={`${flow} ${selected} ${draft.era} ${restored}`} flow={flow} file={file} name={selected} select={select} />}
            <Trial key={flow} text={draft.flows[flow]!} file={file} at={setNow} isUnfilled={isUnfilled} />
            {!isText && hasSpeech && <FlowSpeech key={`speech ${flow}`} flow={flow} file={file} />}
            {catalog.value("flow", flow) && <><Uses kind="flow" id={flow} /><ObjectHistory key={`history ${flow}`} kind="flow" id={flow} /></>}
          </div>
        </div>
      ) : (
        <Sheet><Vacant title={t("vacant")} hint={draft.error ?? t("flowsHint")} /></Sheet>
      )}
    </Choices>
  );
}

/** Steps lead to steps; all else is chosen among what is configured. */
function designed(catalog: Catalog, file: FlowFile, databases: string[] | undefined, language: Language): (key: string) => Choice[] | undefined {
  const steps = Object.keys(file.steps ?? {}).map((value) => ({ value, label: value }));
  return (key) => {
    if ([...TARGETS, ...SPOKEN_TARGETS, "choices:"].includes(key)) return steps;
    if (key === "tasks") return taskChoices(language, file);
    if (key === "ask_again") return [...new Map(slotsOf(file).map((slot) => [slot.name, { value: slot.name, label: slotLabel(language, slot) }])).values()];
    if (key === "database") return databases?.map((value) => ({ value, label: value }));
    // A number may be in a variable.
    return key === "number" ? undefined : catalog.choices(key);
  };
}

interface GraphProps {
  flow: string;
  file: FlowFile;
  now: string | undefined;
  wrong: string[];
  selected: string | undefined;
  select: (step: string | undefined) => void;
  onAdd: (step: string) => void;
  onRestored: () => void;
}

function Graph({ flow, file, now, wrong, selected, select, onAdd, onRestored }: GraphProps) {
  const { t, language } = useText();
  const { drafts } = useFlows();
  const steps = file.steps ?? {};
  const [nodes, setNodes, moved] = useNodesState<Node<Box>>([]);
  const [board, setBoard] = useState<ReactFlowInstance<Node<Box>>>();
  const frame = useRef<HTMLDivElement>(null);
  const known = useRef<string[]>([]);
  /** Where each step was last, so that Undo puts a removed step back in its place. */
  const lastPlaces = useRef(new Map<string, Node["position"]>());
  /** The step to which the board has gone. */
  const followed = useRef<string>(undefined);
  // The board moves to a step and never zooms out by itself, so that the text stays readable.
  function reveal(node: Node<Box>, isFirst = false): void {
    if (!board || !frame.current) return;
    const size = frame.current.getBoundingClientRect();
    const from = isFirst ? { x: -Infinity, y: size.height / 2 - 50 - node.position.y, zoom: 1 } : board.getViewport();
    void board.setViewport(revealing(from, size, node.position, node.data.step));
  }
  // At first the open step or the beginning is to be seen, then what is new.
  useEffect(() => {
    if (!board) return;
    const isFirst = known.current.length === 0;
    const named = (name: string | undefined) => nodes.find(({ id }) => id === name);
    const node = isFirst ? (named(file.start) ?? nodes[0]) : nodes.find(({ id }) => !known.current.includes(id));
    known.current = nodes.map(({ id }) => id);
    for (const { id, position } of nodes) lastPlaces.current.set(id, position);
    if (node) reveal(node, isFirst);
    const open = isFirst && named(selected);
    if (open) reveal(open);
  }, [board, nodes]);
  // The board follows the caller of a trial.
  useEffect(() => {
    const node = nodes.find(({ id }) => id === now);
    if (!board || !node || followed.current === now) return;
    // Where the trial stops first, it has not been asked to go.
    if (followed.current !== undefined) reveal(node);
    followed.current = now;
  }, [board, nodes, now]);
  useEffect(() => {
    const at = places(file);
    setNodes((before) => {
      const stands = Object.fromEntries(before.filter(({ id }) => steps[id]).map((node) => [node.id, node.position]));
      // What stands stays there; what is new finds room. At first all have theirs.
      const place = (name: string) => stands[name] ?? (before.length > 0 ? (stands[name] = free(lastPlaces.current.get(name) ?? at[name]!, Object.values(stands))) : at[name]!);
      return Object.entries(steps).map(([name, step]) => ({
        id: name, type: "step", position: place(name),
        data: { name, step, file, isStart: file.start === name, isNow: now === name, isWrong: wrong.includes(name) },
      }));
    });
  }, [file, now, wrong.join()]);
  const edges = useMemo<Edge[]>(
    () =>
      Object.entries(steps).flatMap(([source, step]) =>
        links(step, file.tasks).filter(({ to }) => steps[to]).map(({ handle, to }) => ({ id: `${source} ${handle}`, source, sourceHandle: handle, target: to })),
      ),
    [file],
  );

  /** The step that is open leads to the new one, if its first way leads nowhere yet. */
  async function add(kind: string) {
    const present = await heard();
    const name = unused(present.steps ?? {}, kind);
    const open = selected && present.steps?.[selected];
    const way = open && links(open, present.tasks).find(({ handle, to }) => !to && !["on_unavailable", "on_yes"].includes(handle));
    const leads = way ? [connecting(present, selected, way.handle, name)] : [];
    onAdd(name);
    if (await drafts.edit([{ key: "steps", entry: name, value: { do: kind } }, ...leads], flow)) select(name);
  }
  async function connect(from: string, way: string, to: string) {
    await drafts.edit([connecting(await heard(), from, way, to)], flow);
  }
  /** The flow with all that was typed until now. */
  async function heard(): Promise<FlowFile> {
    await drafts.edit([], flow);
    return drafts.draft.get()?.steps[flow] ?? {};
  }

  return (
    <Sheet title={file.title || flow} data-testid="graph" extra={<>
      <UndoButtons flow={flow} onRestored={onRestored} />
      <Select aria-label={t("newStep")} placeholder={t("newStep")} style={{ width: 180 }} value={null} onChange={(kind: string | null) => kind && void add(kind)} options={Object.keys(STEPS).map((value) => ({ value, label: word(language, `do:${value}`) }))} />
    </>}>
      <div className="flow-board" ref={frame}>
        <ReactFlow
          nodes={nodes} edges={edges} nodeTypes={TYPES} onNodesChange={moved} onInit={setBoard} minZoom={0.1}
          ariaLabelConfig={{ "controls.ariaLabel": t("zoomControls"), "controls.zoomIn.ariaLabel": t("zoomIn"), "controls.zoomOut.ariaLabel": t("zoomOut"), "controls.fitView.ariaLabel": t("fitView") }}
          onNodeClick={(_, node) => select(node.id)} onPaneClick={() => select(undefined)}
          onConnect={({ source, sourceHandle, target }) => void connect(source, sourceHandle!, target)}
          onNodesDelete={(gone) => void drafts.edit(gone.map(({ id }) => ({ key: "steps", entry: id, value: null })), flow)}
        >
          <Background />
          <Controls showInteractive={false} fitViewOptions={{ maxZoom: 1 }} />
        </ReactFlow>
      </div>
    </Sheet>
  );
}

function StepBox({ data, selected }: NodeProps<Node<Box>>) {
  const { language } = useText();
  const catalog = useCatalog();
  const { name, step, file, isStart, isNow, isWrong } = data;
  const kind = String(step["do"] ?? "");
  return (
    <div className={`flow-step ${isWrong ? "flow-wrong" : isNow ? "flow-now" : selected ? "flow-open" : ""}`}>
      <Handle type="target" position={Position.Left} isConnectable />
      <div className={isStart ? "flow-name flow-first" : "flow-name"}><strong>{name}</strong> · {word(language, `do:${kind}`)}</div>
      <div className="flow-about" title={about(step, language, catalog)}>{about(step, language, catalog)}</div>
      {links(step).map(({ handle }) => (
        <div key={handle} className="flow-way">
          <span title={label(file, step, handle, language, catalog)}>{label(file, step, handle, language, catalog)}</span>
          <Handle type="source" id={handle} position={Position.Right} />
        </div>
      ))}
    </div>
  );
}

/** The first words of what a step says or does. */
function about(step: Entry, language: Language, catalog: Catalog): string {
  const first = [step["prompts"]].flat()[0] as string | Record<string, string> | undefined;
  const said = typeof first === "string" ? first : (first?.["text"] ?? first?.["file"] ?? first?.["spell"]);
  const to = step["queue"] ? `queue:${step["queue"]}` : step["number"];
  return String(said ?? (to && destinationName(language, catalog, String(to))) ?? step["url"] ?? step["query"] ?? step["service"] ?? step["template"] ?? (step["text"] && textIn(language, step["text"] as Wording)) ?? step["variable"] ?? step["cause"] ?? "");
}

function label(file: FlowFile, step: Entry, handle: string, language: "en" | "zh", catalog: Catalog): string {
  const [key, which] = handle.split(":") as [string, string | undefined];
  if (key === "tasks") return taskTitle(language, file, which!);
  if (key === "choices") {
    const phrase = [(step["phrases"] as Entry | undefined)?.[which!]].flat()[0];
    return phrase ? `“${String(phrase)}” · ${which}` : which!;
  }
  if (key !== "cases") return wordOf(language, `do:${String(step["do"])}`, key);
  const { next: _next, variable, calendar, ...test } = (step["cases"] as Record<string, unknown>[])[Number(which)]!;
  return `${String(variable ?? catalog.title("calendar", String(calendar ?? "")))} ${Object.entries(test).map(([key, value]) => `${word(language, key)} ${String(value)}`).join(" ")}`;
}

function StepForm({ flow, file, name, select }: { flow: string; file: FlowFile; name: string; select: (step: string | undefined, insteadOf?: string) => void }) {
  const { t, language } = useText();
  const { drafts } = useFlows();
  const [step, setStep] = useState(file.steps![name]!);
  const [newName, setNewName] = useState(name);
  const [drawn, setDrawn] = useState(0);
  const choices = useContext(Choices);
  const held = file.steps![name]!;
  // A line that was drawn in the graph, or an edit of the text; what is being typed comes back as it is.
  useEffect(() => {
    const others = links(held).filter(({ handle, to }) => to !== links(step).find((link) => link.handle === handle)?.to);
    if (others.length === 0 || drafts.isTyped(flow)) return;
    setStep(held);
    setDrawn((times) => times + 1);
  }, [held]);

  function change(next: Entry) {
    setStep(next);
    drafts.type({ key: "steps", entry: name, value: next }, flow);
  }
  async function rename() {
    const to = newName.trim();
    if (!to || to === name) return setNewName(name);
    const changes = { ...file, steps: { ...file.steps, [name]: step } };
    if (file.steps![to] === undefined && (await drafts.edit(renamed(changes, name, to), flow))) {
      // Another one may be open by now.
      select(to, name);
    }
  }

  const kind = String(step["do"]);
  const schema = STEPS[kind];
  return (
    <Sheet title={word(language, `do:${kind}`)} data-testid="step" extra={<>
      {file.start !== name && <Button type="text" onClick={() => void drafts.edit([{ key: "start", value: name }], flow)}>{t("beginHere")}</Button>}
      <Button danger type="text" onClick={() => void drafts.edit([{ key: "steps", entry: name, value: null }], flow).then(() => select(undefined))}>{t("remove")}</Button>
    </>}>
      <div className="flow-narrow set-fields">
        <Row label={t("stepName")}>
          <Input aria-label={t("stepName")} value={newName} onChange={(event) => setNewName(event.target.value)} onBlur={() => void rename()} onPressEnter={() => void rename()} />
        </Row>
        {schema && <Choices value={choices}><Fields key={drawn} of={`do:${kind}`} schema={schema} value={step} change={change} /></Choices>}
      </div>
    </Sheet>
  );
}
