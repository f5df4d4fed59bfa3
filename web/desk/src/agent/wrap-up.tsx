// What the agent says of a call, during it and afterwards: its result in a code and in words.

import { Button, Input, Select } from "antd";

import { useModule } from "../branding";
import { useDesk, useFloor, useText } from "../context";
import { useShown } from "../desk";
import type { Call } from "../floor";
import { Guarded, preloaded } from "../frame/guarded";
import { isOpen, isTooLong } from "../notes";
import { Sheet } from "../parts";
import { copy } from "../plain-http";
import { isAtLeast } from "../rights";
import "./agent.css";
import { useNoteKey } from "./note-key";
import { Title } from "./who";

export const Summary = preloaded(() => import("../transcripts/summary"));
const OptOut = preloaded(() => import("../campaigns/agent/opt-out"));

/** More results than this are a list. */
const BESIDE_EACH_OTHER = 8;

export function CallNotes({ call, takesFocus }: { call: Call; takesFocus?: boolean }) {
  const field = useNoteKey(takesFocus ? "at-once" : "on-key");
  const desk = useDesk();
  const floor = useFloor();
  const { t } = useText();
  const note = useShown(desk.notes.all)[call.id] ?? desk.notes.about(call);
  const codes = Object.entries((call.queue && floor.queues[call.queue]?.dispositions) || {});
  const mayOptOut = useModule("campaigns") && isAtLeast(desk.person, "agent", "campaigns");
  const choose = (result: string) => desk.notes.write(call, { result });

  return (
    <div>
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
        ref={field} aria-label={t("note")} aria-keyshortcuts="Alt+J" placeholder={t("noteWithKey")} autoSize={{ minRows: 3, maxRows: 12 }} status={isTooLong(note.text) ? "error" : ""} value={note.text}
        onChange={(event) => desk.notes.write(call, { text: event.target.value })} onBlur={() => void desk.notes.save()}
      />
      <div className="row desk-saved">
        <span className="soft small" role="status">{(note.text || note.result) && t(isTooLong(note.text) ? "noteTooLong" : isOpen(note) ? "noteWritten" : "noteKept")}</span>
        {mayOptOut && <Guarded key={call.id}><OptOut call={call.id} /></Guarded>}
      </div>
      <Guarded key={call.id}><Summary call={call.id} note={note.text} setNote={(text) => (desk.notes.write(call, { text }), void desk.notes.save())} /></Guarded>
    </div>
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
            <Title call={note.call} />
            <p className="desk-said">{note.text || note.result}</p>
            <div className="row">
              <Button size="small" onClick={() => copy(note.text) && desk.notes.forget(id)}>{t("copy")}</Button>
              <Button size="small" danger onClick={() => desk.notes.forget(id)}>{t("throwAway")}</Button>
            </div>
          </li>
        ))}
      </ul>
    </Sheet>
  );
}
