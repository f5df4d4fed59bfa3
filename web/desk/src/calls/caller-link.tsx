// The other party of a call, as a link to their customer page.

import type { ReactElement } from "react";
import type { Caller } from "tandem-client";

import { useText } from "../context";
import { isTraceable, linkToCaller } from "../customers/links";
import { Who } from "../parts";

/** `text` replaces the name and the number. */
export function CallerLink({
  caller,
  call,
  text,
}: {
  caller: Caller;
  call?: string;
  text?: string | undefined;
}): ReactElement {
  const { t } = useText();
  if (caller.number.startsWith("erased-")) return <span className="soft">{t("customerErased")}</span>;
  if (!isTraceable(caller.number)) return <>{text ?? <Who caller={caller} />}</>;
  return (
    <a className="caller-link" href={linkToCaller(caller.number, call)} title={t("customerOpen")}>
      {text ?? <Who caller={caller} />}
    </a>
  );
}
