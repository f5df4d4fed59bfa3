// Tests a trunk, a channel, an identity provider or an OAuth credential with the values in its form, saved or not.

import { Button, Typography } from "antd";
import { type ReactElement, useState } from "react";
import { useText } from "../context";
import { type Explained, errorText, sentence } from "../errors";
import { HOME } from "../home";
import { isSame } from "../merge";
import { Hint, Mark, Sheet } from "../parts";
import { useRead } from "../read";
import type { Call } from "../routes";
import { useWrite } from "../write";
import { ownKeys } from "./changes";
import type { Entry, Fault } from "./types";
import { patchOf } from "./values";

const TIMEOUT_MS = 60_000;

interface Props {
  kind: string;
  id: string;
  before: Entry;
  after: Entry;
  onFaults: (faults: Fault[]) => void;
}

export function ConnectionTest({ kind, id, before, after, onFaults }: Props): ReactElement | null {
  const { t, language } = useText();
  const { run, isBusy, error } = useWrite({ isInline: true });
  const [result, setResult] = useState<{ tested: Entry; steps: (Explained & { ok?: boolean | null })[] }>();
  const providers = useRead("GET /sign-in/providers", kind === "identity_provider" ? {} : undefined).answer;
  const isOauth = kind === "credential" && after["kind"] === "oauth2";
  if (kind !== "trunk" && kind !== "channel" && kind !== "identity_provider" && !isOauth) return null;
  const json = { kind, id, value: patchOf(ownKeys(before), ownKeys(after)) } as const;
  async function test(call: Call): Promise<void> {
    setResult(undefined);
    const { faults } = await call("POST /configuration/preview", { json: { changes: [{ action: "set", ...json }] } });
    onFaults(faults);
    if (faults.length === 0)
      setResult({ tested: after, ...(await call("POST /configuration/test", { json }, { timeoutMs: TIMEOUT_MS })) });
  }
  const steps = error ? [{ ok: false, message: error }] : isSame(result?.tested, after) ? result?.steps : undefined;
  const hasFailed = steps?.some(({ ok }) => ok === false);
  const hasPassed = !!steps?.length && steps.every(({ ok }) => ok);
  return (
    <Sheet
      title={t("adminConnection")}
      data-testid="connection-test"
      extra={
        <Button disabled={!id} loading={isBusy} onClick={() => run(test)}>
          {t("testLine")}
        </Button>
      }
    >
      <div role="status">
        {steps ? (
          <Mark tone={hasFailed ? "talks" : hasPassed ? "free" : "away"}>
            {t(hasFailed ? "testFailed" : hasPassed ? "testPassed" : "testNotChecked")}
          </Mark>
        ) : (
          <Hint>{t("adminTestHint")}</Hint>
        )}
        {steps?.length === 0 && <div>{t("testNeedsMessage")}</div>}
        {steps?.map((step) => (
          <div key={step.message}>
            {step.ok ? "✓" : "✗"} {sentence(errorText(language, step))}
          </div>
        ))}
      </div>
      {providers && id && (
        <p>
          <Hint>{t("ssoRedirect")}</Hint>{" "}
          <Typography.Text code copyable>
            {providers.find((one) => one.id === id)?.redirect_uri ?? `${HOME}/sso/${id}/callback`}
          </Typography.Text>
        </p>
      )}
    </Sheet>
  );
}
