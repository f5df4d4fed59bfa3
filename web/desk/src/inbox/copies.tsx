// The Cc and Bcc fields of a mail.

import { Button, Input } from "antd";
import { type ReactElement, useState } from "react";

import { useText } from "../context";
import { parseAddresses } from "./addresses";

/** As typed. */
export interface TypedCopies {
  cc: string;
  bcc: string;
}

interface Props extends TypedCopies {
  /** Who else was on the mail that is answered. */
  everybody?: string[];
  change: (changes: Partial<TypedCopies>) => void;
}

export function Copies({ cc, bcc, everybody = [], change }: Props): ReactElement {
  const { t } = useText();
  const [isOpen, setOpen] = useState(false);
  const typed = parseAddresses(cc);
  const missing = everybody.filter((address) => !typed.includes(address));

  function field(name: keyof TypedCopies, label: string, value: string): ReactElement {
    return (
      <Input
        size="small"
        inputMode="email"
        autoComplete="off"
        aria-label={label}
        prefix={<span className="soft">{label}</span>}
        value={value}
        onFocus={() => setOpen(true)}
        onChange={(event) => change({ [name]: event.target.value })}
      />
    );
  }
  return (
    <div className="row inbox-copies">
      {(isOpen || cc) && field("cc", t("mailCc"), cc)}
      {isOpen || bcc ? (
        field("bcc", t("mailBcc"), bcc)
      ) : (
        <Button size="small" onClick={() => setOpen(true)}>
          {t(cc ? "mailBcc" : "mailCopies")}
        </Button>
      )}
      {missing.length > 0 && (
        <Button size="small" onClick={() => change({ cc: [...typed, ...missing].join(", ") })}>
          {t("mailReplyAll")}
        </Button>
      )}
      {everybody.length > 0 && missing.length === 0 && (
        <Button size="small" onClick={() => change({ cc: "" })}>
          {t("mailReplyOne")}
        </Button>
      )}
    </div>
  );
}
