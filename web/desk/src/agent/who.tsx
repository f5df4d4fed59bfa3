// Whom a call is with, in the largest letters of the page.

import type { KnownCaller } from "tandem-client";

import { useDesk, useText } from "../context";
import { useShown } from "../desk";
import { customerOf, type Call } from "../floor";
import { nameIn } from "../house";

export function Title({ call, known }: { call: Call; known: KnownCaller | undefined }) {
  const desk = useDesk();
  const { t } = useText();
  const house = useShown(desk.directory.house);
  const { name: told, number } = customerOf(call);
  const shown = number === "" || number === "anonymous" ? t("hidden") : number;
  const inside = nameIn(house, number);
  const name = known?.customer?.name ?? told ?? (inside === number ? undefined : inside);
  return (
    <div>
      <div className="desk-whom">{name ?? shown}</div>
      {name && <span className="soft number">{shown}</span>}
    </div>
  );
}
