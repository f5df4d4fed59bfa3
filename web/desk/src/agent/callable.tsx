// A number that is called by a click: consulted during a call, dialled otherwise.

import { Button } from "antd";

import { useCommand, useFloor, useText } from "../context";
import { asCustomer } from "../dial-string";
import { can, ownCall } from "../floor";

/** `isAsDialled`: staff have dialled it so, perhaps with a trunk's prefix. Otherwise it is a customer's number. */
export function Callable({ number, name, isAsDialled = false }: { number: string; name?: string | undefined; isAsDialled?: boolean }) {
  const floor = useFloor();
  const { t } = useText();
  const does = useCommand();
  const call = ownCall(floor);
  if (!number || number === "anonymous") return <>{t("hidden")}</>;
  if (number.startsWith("erased-")) return <>{t("customerErased")}</>;
  const label = t(call ? "consultWhom" : "callWhom", { who: name ? `${name} ${number}` : number });
  const to = isAsDialled ? number : asCustomer(number);
  return (
    <Button
      type="link" size="small" className="number" style={{ padding: 0, height: "auto" }} aria-label={label} title={label} disabled={call !== undefined && !can(call, "consult")}
      onClick={() => void does(call ? { do: "consult", call: call.id, to } : { do: "dial", to })}
    >
      {number}
    </Button>
  );
}
