// What the agent says of a call, during it and afterwards: its result in a code and in words.

import { Button, Input, Select } from "antd";
import type { KnownCaller } from "tandem-client";

import { useCommand, useDesk, useFloor, useText } from "../context";
import { useShown } from "../desk";
import type { Call } from "../floor";
import { isOpen } from "../notes";
import { Sheet } from "../parts";
import { useFinish } from "./state";
import { Title } from "./who";

/** More results than this are a list. */
const BESIDE_EACH_OTHER = 8;

export function WrapUp({ call, isOver, known }: { call: Call; isOver: boolean; known?: KnownCaller | undefined }) {
  const desk = useDesk();
  const floor = useFloor();
  const { t } = useText();
  const does = useCommand();
  const finish = useFinish();
  const note = useShown(desk.notes.all)[call.id] ?? desk.notes.about(call);
  const codes = Object.entries((call.queue && floor.queues[call.queue]?.dispositions) || {});
  const isWrapUp = floor.agents[floor.me]?.state === "wrap-up";
  const choose = (result: string) => desk.notes.write(call, { result });

  return (
    <section className={isOver ? "sheet desk-now" : "sheet"} data-testid={isOver ? "wrap-up" : "notes"}>
      {isOver && <div className="desk-lead" style={{ marginBottom: 16 }}><Title call={call} known={known} /></div>}
      {codes.length > BESIDE_EACH_OTHER ? (
        <Select
          aria-label={t("disposition")} placeholder={t("dispositionAsk")} value={note.result || null} style={{ width: "100%", marginBottom: 16 }} showSearch={{ optionFilterProp: "label" }}
          onChange={(code: string | null) => choose(code ?? "")} options={codes.map(([value, label]) => ({ value, label }))}
        />
      ) : codes.length > 0 ? (
        <fieldset className="desk-results">
          <legend>{t("disposition")}</legend>
          {codes.map(([code, label]) => (
            <label key={code}><input type="radio" name={`result-${call.id}`} checked={note.result === code} onChange={() => choose(code)} />{label}</label>
          ))}
        </fieldset>
      ) : (
        <Input aria-label={t("disposition")} placeholder={t("dispositionAsk")} style={{ marginBottom: 16 }} maxLength={200} value={note.result} onChange={(event) => choose(event.target.value)} />
      )}
      <Input.TextArea
        aria-label={t("note")} placeholder={t("note")} autoSize={{ minRows: 3, maxRows: 12 }} maxLength={1_000} value={note.text}
        onChange={(event) => desk.notes.write(call, { text: event.target.value })} onBlur={() => void desk.notes.save()}
      />
      <div className="row" style={{ marginTop: 16 }}>
        {isOver && <Button type="primary" size="large" onClick={() => void finish()}>{t("done")}</Button>}
        {isWrapUp && <Button size="large" onClick={() => void does({ do: "extend-wrap-up", seconds: 60 })}>{t("extend")}</Button>}
        <span className="soft small" role="status">{(note.text || note.result) && t(isOpen(note) ? "noteWritten" : "noteKept")}</span>
      </div>
    </section>
  );
}

/** Words about earlier calls that came too late for the cluster. */
export function Leftovers() {
  const desk = useDesk();
  const { t } = useText();
  const late = Object.entries(useShown(desk.notes.all)).filter(([, note]) => note.isLate);
  if (late.length === 0) return null;
  return (
    <Sheet title={t("lateNotes")}>
      <ul className="desk-lines">
        {late.map(([id, note]) => (
          <li key={id}>
            <Title call={note.call} known={undefined} />
            <p className="desk-said">{note.text || note.result}</p>
            <div className="row">
              <Button size="small" onClick={() => void navigator.clipboard?.writeText(note.text).then(() => desk.notes.forget(id))}>{t("copy")}</Button>
              <Button size="small" danger onClick={() => desk.notes.forget(id)}>{t("throwAway")}</Button>
            </div>
          </li>
        ))}
      </ul>
    </Sheet>
  );
}
