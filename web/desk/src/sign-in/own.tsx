// In a person's settings: how they sign in.

import { Button } from "antd";
import { type ReactElement, type ReactNode, useState } from "react";
import type { Http } from "tandem-client";

import { useDesk, useText } from "../context";
import { Wrong } from "../orders/parts";
import { Sheet } from "../parts";
import { useGet } from "../query";
import ChangeFactor, { type Action } from "./change";

/** `password` is the form that changes it. People with single sign-on have none. */
export function OwnSignIn({ password }: { password: ReactNode }): ReactElement {
  const { t } = useText();
  const { api, person } = useDesk();
  const { answer, error, again } = useGet<Http.SignInAccount>("/api/v1/sign-in/me");
  const [action, setAction] = useState<Action>();
  if (answer?.identity) return <Sheet title={t("ssoTitle")}>{t("ssoOwn")}</Sheet>;
  const count = answer?.recovery_codes_left ?? undefined;
  const close = (): void => {
    setAction(undefined);
    again();
  };
  return (
    <div className="stack">
      {password}
      <Sheet title={t("factorTitle")} data-testid="second-factor">
        <Wrong error={error} />
        {action && <ChangeFactor api={api} action={action} user={person.agent} done={close} cancel={close} />}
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
    </div>
  );
}
