// Erases a person: the confirmation, and the page that follows the job and shows its report.

import { Button, Checkbox, Modal, Spin } from "antd";
import { type ReactElement, useState } from "react";
import { useNavigate } from "react-router";
import type { CustomerView } from "tandem-client";

import { useText } from "../context";
import { ErasureReport } from "../jobs/erasure";
import { isUnfinished } from "../jobs/follow";
import { JobProgress } from "../jobs/progress";
import { Wrong } from "../orders/parts";
import { Head, Hint, Sheet } from "../parts";
import { useRead } from "../read";
import { codeOf, Refused } from "../refused";
import type { Call } from "../routes";
import { useWrite } from "../write";

const POLL_MS = 500;

export function Erase({ customer, close }: { customer: CustomerView; close: () => void }): ReactElement {
  const { t } = useText();
  const navigate = useNavigate();
  const [isSure, setSure] = useState(false);
  const { run, isBusy, error } = useWrite({ isInline: true });

  async function erase(call: Call): Promise<void> {
    const { id, version } = customer;
    try {
      const job = await call("POST /customers/{id}/erase", {
        path: { id },
        query: { background: true },
        json: { version },
      });
      if ("can_cancel" in job) void navigate(`/customers/${id}?erasure=${job.id}`, { replace: true });
    } catch (failure) {
      if (failure instanceof Refused && failure.body.reason?.code === "customer-in-call")
        throw new Error(t("eraseInCall"));
      throw codeOf(failure) === "conflict" ? new Error(t("customerChanged")) : failure;
    }
  }

  return (
    <Modal
      open
      title={t("eraseAsk", { name: customer.name })}
      onCancel={close}
      cancelText={t("cancel")}
      okText={t("eraseNow")}
      okButtonProps={{ danger: true, disabled: !isSure, loading: isBusy }}
      onOk={() => run(erase)}
    >
      <div className="customer-form">
        <p>{t("eraseGoes")}</p>
        <p>{t("eraseStays")}</p>
        <p>{t("eraseFormerContacts")}</p>
        <Checkbox checked={isSure} onChange={(event) => setSure(event.target.checked)}>
          {t("eraseSure")}
        </Checkbox>
        <Wrong error={error} />
      </div>
    </Modal>
  );
}

export function ErasurePage({ number }: { number: string }): ReactElement {
  const { t } = useText();
  const [isOver, setOver] = useState(false);
  const { answer: job, error } = useRead(
    "GET /jobs/{job}",
    { path: { job: Number(number) } },
    { everyMs: isOver ? undefined : POLL_MS },
  );
  const hasEnded = job ? !isUnfinished(job) : error !== undefined;
  if (hasEnded !== isOver) setOver(hasEnded);
  return (
    <>
      <Head title={t(job?.state === "done" ? "customerErased" : "jobCustomerErasure")}>
        <Button href="#/customers">{t("customersAll")}</Button>
      </Head>
      <Sheet title={t("eraseReport")} data-testid="erasure">
        {!job && !error && <Spin />}
        <Wrong error={error} />
        {job && isUnfinished(job) && <JobProgress job={job} />}
        {job?.state === "failed" && <Wrong error={job.error ? new Refused(job.error) : t("o_failed")} />}
        {job?.state === "done" && <ErasureReport job={job} isWhole />}
        {job && <Hint>{t("eraseId", { id: job.about })}</Hint>}
      </Sheet>
    </>
  );
}
