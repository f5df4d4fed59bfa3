// Pieces of the pages of learning: words for states and kinds, fields, progress, sittings and certificates in lines.

import "./text";

import "./learning.css";

import { Button, Input, Popconfirm, Progress } from "antd";
import { useState, type ReactNode } from "react";
import type { Http } from "tandem-client";

import { useText } from "../context";
import { colour, type Colour } from "../frame/theme";
import { useNames } from "../names";
import { Form, Wrong } from "../orders/parts";
import { Mark, When } from "../parts";
import type { Key } from "../text";
import { VisibleRows } from "../visible-rows";
import { useWrite } from "../write";
import { place } from "./asking";

export const KINDS: Record<Http.ExamQuestionKind, Key> = { one: "learnOne", many: "learnMany", "true-false": "learnTrueFalse", text: "learnText" };
export const ROLES: Partial<Record<Http.Role, Key>> = { handler: "learnHandlers", agent: "learnAgents", supervisor: "learnSupervisors", administrator: "learnAdministrators" };
export const STATES: Record<Http.SittingState, [Key, Colour]> = {
  sitting: ["learnSitting", "rings"], marking: ["learnUnmarked", "held"], passed: ["learnPassed", "free"], failed: ["learnFailed", "talks"],
};
const HOLDS: Record<Http.CertificateState, [Key, Colour]> = { holds: ["learnHolds", "free"], expired: ["learnExpired", "away"], revoked: ["learnRevoked", "talks"] };

export const letter = (place: number) => String.fromCharCode(65 + place);
export const percent = (part: number, all: number) => `${all ? Math.floor((1000 * part) / all) / 10 : 0} %`;

/** What can be chosen, as people read it. */
export function useChoices(): (question: { kind: Http.ExamQuestionKind; options?: string[] }) => string[] {
  const { t } = useText();
  return ({ kind, options = [] }) => (kind === "true-false" ? [t("learnTrue"), t("learnFalse")] : options.map((option, at) => `${letter(at)}. ${option}`));
}

export function State({ of }: { of: Http.SittingState }) {
  const { t } = useText();
  return <Mark tone={STATES[of][1]}>{t(STATES[of][0])}</Mark>;
}

export function Day({ at }: { at: number }) {
  return <time>{new Date(at).toLocaleDateString(useText().language === "zh" ? "zh-CN" : "en-GB", { dateStyle: "medium" })}</time>;
}

export function Field({ label, children }: { label: string; children: ReactNode }) {
  return <label className="order-field">{label}{children}</label>;
}

/** A moment in the time of this browser. */
export function Moment({ label, at, change }: { label: string; at: number | null | undefined; change: (at: number | null) => void }) {
  const local = at ? new Date(at - new Date(at).getTimezoneOffset() * 60_000).toISOString().slice(0, 16) : "";
  return <Field label={label}><Input type="datetime-local" max="9999-12-31T23:59" defaultValue={local} onChange={({ target }) => change(new Date(target.value).getTime() || null)} /></Field>;
}

export function Far({ plan: { title, done, steps, due, overdue } }: { plan: Http.TraineePlan }) {
  const { t } = useText();
  return (
    <span className="row small">
      <Progress className="learning-far" aria-label={title} showInfo={false} percent={steps ? Math.floor((100 * done) / steps) : 100} strokeColor={colour(done === steps ? "free" : "accent")} />
      <span className="number">{done} / {steps}</span>
      {done === steps ? <Mark tone="free">{t("learnComplete")}</Mark> : due && <span className="soft">{t("learnDue")} <When at={due} /></span>}
      {overdue && <Mark tone="talks">{t("learnOverdue")}</Mark>}
    </span>
  );
}

/** A button that asks first. */
export function Sure({ label, asks, does, isPrimary, isBusy }: { label: string; asks: string; does: () => void; isPrimary?: boolean; isBusy?: boolean }) {
  const { t } = useText();
  return (
    <Popconfirm title={asks} okText={t("learnYes")} cancelText={t("cancel")} okButtonProps={{ autoFocus: true }} destroyOnHidden onConfirm={does}>
      <Button type={isPrimary ? "primary" : "default"} loading={isBusy ?? false}>{label}</Button>
    </Popconfirm>
  );
}

/** Each is called by `name`. */
export function Sittings({ all, heading, name }: { all: Http.Sitting[]; heading: string; name: (sitting: Http.Sitting) => string }) {
  const { t } = useText();
  return (
    <div className="wide">
      <table className="list">
        <thead><tr><th>{heading}</th><th>{t("learnStarted")}</th><th>{t("state")}</th><th className="number">{t("learnScore")}</th></tr></thead>
        <VisibleRows items={all} row={(sitting) => (
          <tr key={sitting.number}>
            <th><a className="learning-link" href={place("sitting", sitting.number)}>{name(sitting)}</a></th>
            <td><When at={sitting.started} /></td>
            <td><State of={sitting.state} /></td>
            <td className="number">{sitting.score ?? "–"} / {sitting.total}</td>
          </tr>
        )} />
      </table>
    </div>
  );
}

export function Certificate({ of, mayRevoke }: { of: Http.Certificate; mayRevoke: boolean }) {
  const name = useNames();
  const { t } = useText();
  const { isBusy, error, run } = useWrite({ isInline: true });
  const [reason, setReason] = useState<string>();
  const revoke = () => run((call) => call("POST /learning", { json: { do: "revoke", sitting: of.sitting, reason: reason ?? "" } }));
  return (
    <div className="learning-certificate" data-testid="certificate" data-state={of.state}>
      <span className="soft small">{t("learnCertificate")}</span>
      <span className="row"><b>{of.name}</b><Mark tone={HOLDS[of.state][1]}>{t(HOLDS[of.state][0])}</Mark></span>
      <span className="soft small"><Day at={of.issued} /> – {of.until ? <Day at={of.until} /> : t("learnForGood")}</span>
      {of.reason && <span className="small">{name("person", of.revoker)}{t("colon")}{of.reason}</span>}
      {mayRevoke && of.state === "holds" && (reason === undefined ? <span><Button size="small" onClick={() => setReason("")}>{t("learnRevoke")}</Button></span> : (
        <Form send={revoke}>
          <Field label={t("reason")}><Input autoFocus required value={reason} onChange={({ target }) => setReason(target.value)} /></Field>
          <span className="row"><Button danger htmlType="submit" loading={isBusy}>{t("learnRevoke")}</Button><Button onClick={() => setReason(undefined)}>{t("cancel")}</Button></span>
          <Wrong error={error} />
        </Form>
      ))}
    </div>
  );
}
