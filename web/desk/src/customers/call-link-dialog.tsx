// The dialog in which somebody says whose call it is.

import { Button, Modal } from "antd";
import type { ReactElement } from "react";

import { useText } from "../context";
import { Wrong } from "../orders/parts";
import { useWrite } from "../write";
import { isTraceable } from "./links";
import { CustomerPicker } from "./picker";

const WORDS = { search: "linkFind", choose: "linkPick", nobody: "linkNotFound" } as const;

interface Props {
  number: string;
  /** The id of the call's present customer. */
  current: string | undefined;
  link: (customer: string | null) => Promise<void>;
  close: () => void;
}

export default function CallLinkDialog({ number, current, link, close }: Props): ReactElement {
  const { t } = useText();
  const { run, isBusy, error } = useWrite({ isInline: true });
  const choose = (customer: string | null): void => void run(() => link(customer).then(close));
  const footer = current ? (
    <Button danger disabled={isBusy} onClick={() => choose(null)}>
      {t("linkRemove")}
    </Button>
  ) : null;
  return (
    <Modal open title={t("linkTitle")} onCancel={close} footer={footer}>
      <p>{t("linkHint")}</p>
      <CustomerPicker initial={isTraceable(number) ? number : ""} except={current} words={WORDS} choose={choose} />
      <Wrong error={error} />
    </Modal>
  );
}
