// Small pieces that several pages show: heads, sheets and figures, states with their colours and words, times that go on.

import { Typography } from "antd";
import type { ReactNode } from "react";
import type { Agent, Caller } from "tandem-client";

import { formatDate } from "./dates";
import { useDesk, useNow, useText, type Text } from "./context";
import { colour, type Colour } from "./frame/theme";
import { apart, clock, type Key } from "./text";

/** What a state, a direction or an outcome is worth saying: its colour says the same as its word. */
export function Mark({ tone = "away", children }: { tone?: Colour; children: ReactNode }) {
  return <span className="state" style={{ color: colour(tone) }}>{children}</span>;
}

/** A page begins with where one is, and what can be done there. */
export function Head({ title, children }: { title: string; children?: ReactNode }) {
  return <div className="head"><h1>{title}</h1>{children}</div>;
}

/** What belongs together, under its name. */
export function Sheet({ title, extra, fills, children, ...others }: { title?: ReactNode; extra?: ReactNode; /** Takes the place that others leave. */ fills?: boolean; children: ReactNode; "data-testid"?: string }) {
  return (
    <section className={fills ? "sheet fills" : "sheet"} {...others}>
      {(title || extra) && <header>{title && <h2>{title}</h2>}{extra}</header>}
      {children}
    </section>
  );
}

/** A number that is read from across the room. */
export function Figure({ title, value, tone }: { title: string; value: ReactNode; tone?: Colour | undefined }) {
  return <div className="figure"><b style={tone && { color: colour(tone) }}>{value}</b><span>{title}</span></div>;
}

/** An empty place: what it is for, and the next step as a button. */
export function Vacant({ title, hint, children }: { title: string; hint?: ReactNode; children?: ReactNode }) {
  return <div className="vacant"><h2>{title}</h2>{hint && <div>{hint}</div>}{children}</div>;
}

/** What stands where there is nothing: the usual grey is too light for many. */
export function Hint({ children }: { children: ReactNode }) {
  return <Typography.Text type="secondary">{children}</Typography.Text>;
}

/** Green is free, blue rings, red talks, orange writes, grey is away: as on other desks. */
export const STATES: Record<Agent["state"], Colour> = {
  "logged-out": "away", "not-ready": "away", ready: "free", reserved: "rings", ringing: "rings",
  talking: "talks", held: "held", "wrap-up": "writes",
};

/** Why the centre itself sets somebody not ready. */
const REASONS: Record<string, Key> = {
  "signed in": "r_signedIn", "no answer": "r_noAnswer", declined: "r_declined", "phone failed": "r_phoneFailed", "disposition missing": "r_noResult",
  "paused at the phone": "r_pausedAtPhone",
};

/** Why somebody is not ready: the centre's own reasons are words, those that are configured have labels. */
export function reasonOf(agent: Agent | undefined, reasons: Record<string, string>, t: Text["t"]): string | undefined {
  if (agent?.state !== "not-ready" || !agent.reason) return undefined;
  const own = REASONS[agent.reason];
  return own ? t(own) : (reasons[agent.reason] ?? (agent.reason === "break" ? t("statusBreak") : agent.reason));
}

export function useReason(agent: Agent | undefined): string | undefined {
  const { t } = useText();
  // Not followed: hundreds of people stand on a floor on which something happens all the time.
  return reasonOf(agent, useDesk().floor.get().reasons, t);
}

/** How long since then. */
export function Since({ from }: { from: number }) {
  return <span style={{ fontVariantNumeric: "tabular-nums" }}>{clock(useNow() - from)}</span>;
}

/** How long until then. */
export function Until({ to }: { to: number }) {
  return <span style={{ fontVariantNumeric: "tabular-nums" }}>{clock(to - useNow())}</span>;
}

export function Who({ caller }: { caller: Caller }) {
  const { t } = useText();
  if (caller.number.startsWith("erased-")) return <>{t("customerErased")}</>;
  const isHidden = caller.number === "" || caller.number === "anonymous";
  const number = isHidden ? t("hidden") : caller.number;
  return <>{caller.name ? `${apart(caller.name)} (${number})` : number}</>;
}

/** The time of day; with the date where it is another one. */
export function When({ at }: { at: number }) {
  const { language } = useText();
  const date = new Date(at);
  const isToday = date.toDateString() === new Date().toDateString();
  const options = isToday ? { timeStyle: "short" as const } : { dateStyle: "medium" as const, timeStyle: "short" as const };
  return <time dateTime={date.toISOString()}>{formatDate(date, language === "zh" ? "zh-CN" : "en-GB", options)}</time>;
}
