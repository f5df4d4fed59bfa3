// In a person's settings: how they sign in.

import { Button } from "antd";
import { type ReactElement, type ReactNode, useState } from "react";

import { useDesk, useText } from "../context";
import { Wrong } from "../orders/parts";
import { Sheet } from "../parts";
import { useRead } from "../read";
import ChangeFactor, { type Action } from "./change";
import { Sessions } from "./sessions";

/** `password` is the form that changes it. People with single sign-on have none. */
export function OwnSignIn({ password }: { password: ReactNode }): ReactElement {
  const { t } = useText();
  const { api, person } = useDesk();
  const { answer, error, again } = useRead("GET /sign-in/me", {});
  const [action, setAction] = useState<Action>();
  const sessions = (
    <Sheet title={t("sessionsTitle")}>
      <Sessions />
    </Sheet>
  );
  if (answer?.identity)
    return (
      <div className="stack">
        <Sheet title={t("ssoTitle")}>{t("ssoOwn")}</Sheet>
        {sessions}
      </div>
    );
  const count = answer?.recovery_codes_left ?? undefined;
  // A change of credentials replaces the token, so it does not go through `call`.
  const close = (): void => {
    setAction(undefined);
    again();
  };
  return (
    <div className="stack">
      {password}
      <Sheet title={t("factorTitle")} data-testid="second-factor">
        <Wrong error={error} />
        {action && (
          <ChangeFactor api={api} action={action} user={answer?.login ?? person.agent} done={close} cancel={close} />
        )}
        {!action && answer && (
          <div className="stack">
            <span>{count === undefined ? t("factorIsOff") : t("factorIsOn", { count })}</span>
            <div className="row">
              {count === undefined ? (
                <Button onClick={() => setAction("set")}>{t("factorSetUp")}</Button>
              ) : (
                <>
                  <Button onClick={() => setAction("replace")}>{t("factorReplace")}</Button>
                  <Button onClick={() => setAction("remove")}>{t("factorTurnOff")}</Button>
                </>
              )}
            </div>
          </div>
        )}
      </Sheet>
      {sessions}
    </div>
  );
}
