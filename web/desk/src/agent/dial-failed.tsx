// Why the number that the agent dialled, consulted or called back was not reached.

import { App } from "antd";
import { useEffect } from "react";

import { failureCodes, failureHint } from "../calls/outcome";
import { useFloor, useText } from "../context";
import type { Floor } from "../floor";
import { keyOf } from "../text";

const NOTICE_SECONDS = 8;

function explain({ to: number, failure }: NonNullable<Floor["failed"]>, t: ReturnType<typeof useText>["t"]) {
  if (!failure) return { title: t("ownPhoneFailed", { number }), hint: t("ownPhoneAdvice") };
  const hint = failureHint(failure);
  return { title: t("dialFailed", { number, reason: t(keyOf("f", failure.reason)) }), hint: hint && t(hint) };
}

/** On the agent's page, until the next call. */
export function DialFailed() {
  const { failed } = useFloor();
  const { t } = useText();
  if (!failed) return null;
  const { title, hint } = explain(failed, t);
  return (
    <section className="sheet" role="alert" data-testid="dial-failed">
      <h2>{title}</h2>
      {hint && <div>{hint}</div>}
      {failed.failure && <span className="soft">{failureCodes(failed.failure)}</span>}
    </section>
  );
}

/** The same as a notice on other pages, where numbers can be clicked too. */
export function useDialFailedNotice() {
  const { failed } = useFloor();
  const { t } = useText();
  const { message } = App.useApp();
  useEffect(() => {
    if (!failed || document.querySelector("[data-testid=dial-failed]")) return;
    const { title, hint } = explain(failed, t);
    void message.warning(<>{title}{hint && <div>{hint}</div>}</>, NOTICE_SECONDS);
  }, [failed]);
}
