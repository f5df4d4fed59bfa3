// Whether the provider has verified the caller's number. Most providers do not say, and then nothing is shown.

import type { ReactNode } from "react";

import { useText } from "../context";
import type { Colour } from "../frame/theme";
import { Mark } from "../parts";
import type { Key } from "../text";

const VERDICTS = new Map<string | undefined, [Colour, Key]>([
  ["passed", ["free", "verstatPassed"]],
  ["failed", ["talks", "verstatFailed"]],
  ["unverified", ["away", "verstatUnverified"]],
]);

export function Verstat({ variables }: { variables: Record<string, string> | undefined }): ReactNode {
  const { t } = useText();
  const { caller_verstat: word } = variables ?? {};
  const verdict = VERDICTS.get(word);
  return verdict && <Mark tone={verdict[0]}>{t(verdict[1])}</Mark>;
}
