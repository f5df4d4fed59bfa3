// Brings customers in from a file: first it says what each column becomes and what is wrong, then it changes something.

import { Alert, App, Button, Drawer, Flex, Table, Upload } from "antd";
import type { Http } from "tandem-client";

import { useText } from "../context";
import { FilePreview } from "../imports/preview";
import { IMPORT_WITHIN_MS, SPREADSHEETS, useSpreadsheet } from "../imports/spreadsheet";
import { useJob } from "../jobs/follow";
import { JobProgress } from "../jobs/progress";
import { Figure, Hint, Sheet } from "../parts";
import { useWrite } from "../write";
import { saveAs } from "./save";

export default function ImportFile({ close }: { close: () => void }) {
  const { job, run } = useJob();
  const { t } = useText();
  const { message } = App.useApp();
  const sheet = useSpreadsheet("POST /customers/import", { query: { skip_bad: true } }, 32);
  const { file, report: trial } = sheet;
  const { run: write, isBusy, error: fault, clearError } = useWrite({ isInline: true });

  async function send() {
    const done = await run("POST /customers/import", sheet.input!, IMPORT_WITHIN_MS);
    void message.success(t("importedNow", { added: done.added, changed: done.changed }));
    close();
  }

  function choose(chosen: File) {
    sheet.choose(chosen);
    clearError();
    // It is sent by us, and not by the component.
    return false;
  }

  const count = trial ? trial.added + trial.changed : 0;
  return (
    <Drawer
      open size={760} title={t("importCustomers")} onClose={close}
      extra={trial && <Button type="primary" loading={isBusy} disabled={count === 0} onClick={() => write(send)}>{count ? t("importNow", { count }) : t("importNothing")}</Button>}
    >
      <Flex vertical gap={16}>
        <Upload.Dragger accept={`${SPREADSHEETS},.vcf`} showUploadList={false} beforeUpload={choose} disabled={isBusy}>
          <b>{file?.name ?? t("importFile")}</b>
          <div><Hint>{t("importHint")}</Hint></div>
        </Upload.Dragger>
        {job && <JobProgress job={job} />}
        {fault && <Alert type="error" showIcon title={<span style={{ whiteSpace: "pre-line" }}>{fault}</span>} />}
        <FilePreview of={sheet} isLocked={isBusy} />
        {trial && <Trial trial={trial} />}
      </Flex>
    </Drawer>
  );
}

function Trial({ trial }: { trial: Http.Imported }) {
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
        </Sheet>
      )}
      <Sheet title={t("importFirst")}>
        <Table
          size="small" dataSource={(trial.first ?? []).map((row, key) => ({ ...row, key }))} pagination={false} scroll={{ x: "max-content" }}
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
