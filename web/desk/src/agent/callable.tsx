// A number that is called by a click: consulted during a call, dialled otherwise.

import { Button } from "antd";

import { useCommand, useFloor, useText } from "../context";
import { ownCall } from "../floor";

export function Callable({ number, name }: { number: string; name?: string | undefined }) {
  const floor = useFloor();
  const { t } = useText();
  const does = useCommand();
  const call = ownCall(floor);
  if (!number || number === "anonymous") return <>{t("hidden")}</>;
  if (number.startsWith("erased-")) return <>{t("customerErased")}</>;
  const label = t(call ? "consultWhom" : "callWhom", { who: name ? `${name} ${number}` : number });
  return (
    <Button
      type="link" size="small" className="number" style={{ padding: 0, height: "auto" }} aria-label={label} title={label} disabled={call?.consultation !== undefined}
      onClick={() => void does(call ? { do: "consult", call: call.id, to: number } : { do: "dial", to: number })}
    >
      {number}
    </Button>
  );
}
