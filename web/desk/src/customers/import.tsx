// Brings customers in from a file: first it says what each column becomes and what is wrong, then it changes something.

import { Alert, App, Button, Drawer, Flex, Table, Upload } from "antd";
import { useState } from "react";
import type { CustomerView } from "tandem-client";

import { useText } from "../context";
import { wrong } from "../desk";
import { useJob } from "../jobs/follow";
import { JobProgress } from "../jobs/progress";
import { Figure, Hint, Sheet } from "../parts";
import type { Key } from "../text";
import { saveAs } from "./save";

/** What a file did, or would do; docs/openapi.json has it. */
interface Imported {
  added: number;
  changed: number;
  unchanged: number;
  by_number: number;
  merged: number;
  repeated: number;
  repeated_lines?: number[];
  refused: number;
  columns: { heading: string; becomes: string }[];
  problems?: string[];
  to_mend?: string | null;
  first?: { line: number; before?: string | null; customer: Partial<CustomerView> }[];
}

/** A hundred thousand customers are read for half a minute. */
const WITHIN_MS = 150_000;

/** What columns become, in words. Those that are left out are not shown. */
const MEANINGS: Record<string, Key> = {
  id: "asExported", account: "account", name: "name", address: "address", class: "customerKind", note: "note",
  phone: "phoneNumber", fax: "fax", email: "email", wechat: "wechat", field: "asField",
};

export default function ImportFile({ close }: { close: (isDone: boolean) => void }) {
  const { job, run } = useJob();
  const { t } = useText();
  const { message } = App.useApp();
  const [file, setFile] = useState<File>();
  const [trial, setTrial] = useState<Imported>();
  const [fault, setFault] = useState<string>();
  const [isBusy, setBusy] = useState(false);

  async function send(body: File, isTrial: boolean) {
    setBusy(true);
    setFault(undefined);
    try {
      const done = await run<Imported>(`/api/v1/customers/import?dry_run=${isTrial}&skip_bad=true`, body, WITHIN_MS);
      if (isTrial) return setTrial(done);
      void message.success(t("importedNow", { added: done.added, changed: done.changed }));
      close(true);
    } catch (error) {
      setFault(wrong(error));
    } finally {
      setBusy(false);
    }
  }

  function choose(chosen: File) {
    setFile(chosen);
    setTrial(undefined);
    void send(chosen, true);
    // It is sent by us, and not by the component.
    return false;
  }

  const count = trial ? trial.added + trial.changed : 0;
  return (
    <Drawer
      open size={760} title={t("importCustomers")} onClose={() => close(false)}
      extra={trial && <Button type="primary" loading={isBusy} disabled={count === 0} onClick={() => void send(file!, false)}>{count ? t("importNow", { count }) : t("importNothing")}</Button>}
    >
      <Flex vertical gap={16}>
        <Upload.Dragger accept=".csv,.txt,.xlsx,.xls,.vcf" showUploadList={false} beforeUpload={choose} disabled={isBusy}>
          <b>{file?.name ?? t("importFile")}</b>
          <div><Hint>{t("importHint")}</Hint></div>
        </Upload.Dragger>
        {job && <JobProgress job={job} />}
        {fault && <Alert type="error" showIcon title={<span style={{ whiteSpace: "pre-line" }}>{fault}</span>} />}
        {trial && <Trial trial={trial} />}
      </Flex>
    </Drawer>
  );
}

function Trial({ trial }: { trial: Imported }) {
  const { t } = useText();
  return (
    <>
      <Flex gap={24} wrap>
        <Figure title={t("importNew")} value={trial.added} tone="free" />
        <Figure title={t("importChanged")} value={trial.changed} />
        <Figure title={t("importSame")} value={trial.unchanged} />
        {!!trial.refused && <Figure title={t("importBad")} value={trial.refused} tone="talks" />}
      </Flex>
      {!!trial.by_number && <Hint>{t("importByNumber", { count: trial.by_number })}</Hint>}
      {!!trial.merged && <Hint>{t("importMerged", { count: trial.merged })}</Hint>}
      {!!trial.repeated && <Alert type="warning" showIcon title={t("importRepeated", { count: trial.repeated, lines: trial.repeated_lines?.join(", ") ?? "" })} />}
      {trial.to_mend && (
        <Sheet title={t("importBad")} extra={<Button size="small" onClick={() => saveAs(new Blob([trial.to_mend!], { type: "text/csv" }), "to-mend.csv")}>{t("importSaveBad")}</Button>}>
          <Hint>{t("importBadHint")}</Hint>
          <ul>{trial.problems?.map((problem) => <li key={problem}>{problem}</li>)}</ul>
        </Sheet>
      )}
      <Sheet title={t("importColumns")}>
        <Flex gap="8px 24px" wrap>
          {trial.columns.map(({ heading, becomes }) => {
            const meaning = MEANINGS[becomes];
            return meaning && <span key={heading}><b>{heading}</b> → {t(meaning)}</span>;
          })}
        </Flex>
      </Sheet>
      <Sheet title={t("importFirst")}>
        <Table
          size="small" rowKey="line" dataSource={trial.first ?? []} pagination={false} scroll={{ x: "max-content" }}
          columns={[
            { title: t("name"), render: (_, { before, customer }) => <>{customer.name}{before && before !== customer.name && <> <Hint>({t("importWas", { name: before })})</Hint></>}</> },
            { title: t("number"), render: (_, { customer }) => customer.contacts?.map(({ address }) => address).join(", ") },
            { title: t("account"), render: (_, { customer }) => customer.account },
            { title: t("note"), render: (_, { customer }) => customer.note },
          ]}
        />
      </Sheet>
    </>
  );
}
