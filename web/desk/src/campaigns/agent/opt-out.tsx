// Records that the person in a call wants no more calls. Any call can do so, also after its end.

import { Button, Checkbox, Input, Modal } from "antd";
import { type ReactNode, useState } from "react";
import type { Http } from "tandem-client";
import { Refused } from "../../api";
import { useText } from "../../context";
import { useForm } from "../../form";
import { Mark } from "../../parts";
import type { Call } from "../../routes";
import { useWrite } from "../../write";

export default function OptOut({ call }: { call: string }): ReactNode {
  const { t } = useText();
  const [isOpen, setOpen] = useState(false);
  const { value: isRecorded, set: setRecorded } = useForm({ name: `opt-out.${call}`, saved: false });
  return (
    <div className="row">
      <Button size="small" onClick={() => setOpen(true)}>
        {t("leadOptOut")}
      </Button>
      {isRecorded && <Mark tone="free">{t("leadOptedOut")}</Mark>}
      {isOpen && <Dialog call={call} onRecorded={() => setRecorded(true)} close={() => setOpen(false)} />}
    </div>
  );
}

function Dialog({ call, onRecorded, close }: { call: string; onRecorded: () => void; close: () => void }): ReactNode {
  const { t } = useText();
  const { run, isBusy, error, failure } = useWrite({ isInline: true });
  const [isMarketingOnly, setMarketingOnly] = useState(false);
  const [phone, setPhone] = useState<string>();
  const isWithheld = failure instanceof Refused && failure.body.reason?.code === "opt-out-needs-number";

  async function record(send: Call): Promise<void> {
    const json: Http.CallOptOut = { purpose: isMarketingOnly ? "marketing" : null, phone: phone?.trim() || null };
    await send("POST /campaigns/calls/{id}/opt-out", { path: { id: call }, json });
    onRecorded();
    close();
  }

  return (
    <Modal
      open
      title={t("leadOptOutAsk")}
      okText={t("leadOptOut")}
      cancelText={t("cancel")}
      confirmLoading={isBusy}
      onOk={() => run(record)}
      onCancel={close}
    >
      <div className="stack">
        <Checkbox checked={isMarketingOnly} onChange={({ target }) => setMarketingOnly(target.checked)}>
          {t("leadOptOutMarketing")}
        </Checkbox>
        {error !== undefined && <div role="alert">{error}</div>}
        {(isWithheld || phone !== undefined) && (
          <Input
            autoFocus
            type="tel"
            maxLength={32}
            aria-label={t("number")}
            placeholder={t("number")}
            value={phone}
            onChange={({ target }) => setPhone(target.value)}
          />
        )}
      </div>
    </Modal>
  );
}
