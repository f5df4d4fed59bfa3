// The switch for a formatted mail, and its preview.

import { Checkbox } from "antd";
import type { ReactElement } from "react";

import { useText } from "../context";
import { FormattedText } from "./message-text";

export function FormattingSwitch({ isOn, change }: { isOn: boolean; change: (isOn: boolean) => void }): ReactElement {
  const { t } = useText();
  return (
    <Checkbox checked={isOn} onChange={(event) => change(event.target.checked)}>
      <span title={t("mailFormattingHint")}>{t("mailFormatting")}</span>
    </Checkbox>
  );
}

export function Preview({ text }: { text: string }): ReactElement {
  const { t } = useText();
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: it scrolls, so the keyboard has to reach it.
    <section className="inbox-preview" tabIndex={0} aria-label={t("preview")}>
      {text.trim() ? <FormattedText text={text} /> : <span className="soft small">{t("mailFormattingHint")}</span>}
    </section>
  );
}
