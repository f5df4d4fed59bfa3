// The configuration as a text, and every version that was published.

import { Button, Drawer, Popconfirm, Table, Upload } from "antd";
import { useEffect, useState } from "react";

import { useText } from "../context";
import { readUtf8 } from "../imports/utf8";
import { Sheet, When } from "../parts";
import { Difference, useDraft } from "./bar";
import type { Draft, Revision, Texts } from "./drafts";
import { Editor } from "./editor";

export function TextPage({ draft }: { draft: Draft }) {
  const { t } = useText();
  const { drafts, tries } = useDraft();
  function save() {
    const link = document.createElement("a");
    link.href = URL.createObjectURL(new Blob([draft.text], { type: "application/toml" }));
    link.download = "call-centre.toml";
    link.click();
    URL.revokeObjectURL(link.href);
  }
  return (
    <Sheet title={t("text")} extra={<>
      <Button onClick={save}>{t("toFile")}</Button>
      <Upload accept=".toml" showUploadList={false} beforeUpload={(file) => {
        void tries(readUtf8(file).then((text) => drafts.write(text)));
        return false;
      }}>
        <Button>{t("fromFile")}</Button>
      </Upload>
    </>}>
      <Editor label={t("text")} text={draft.text} faults={draft.faults.filter(({ flow }) => !flow)} write={(text) => void tries(drafts.write(text))} />
    </Sheet>
  );
}

export function History({ draft }: { draft: Draft }) {
  const { t } = useText();
  const { drafts, tries } = useDraft();
  const [revisions, setRevisions] = useState<Revision[]>([]);
  const [shown, setShown] = useState<{ revision: number; texts: Texts }>();
  useEffect(() => void tries(drafts.history().then(setRevisions)), [drafts, draft.over]);
  const look = (revision: number) => tries(drafts.revision(revision).then((texts) => setShown({ revision, texts })));
  return (
    <Sheet
      title={t("revisions")} extra={draft.over !== 0 && (
        <Popconfirm title={t("withdrawAsk")} okText={t("withdraw")} cancelText={t("cancel")} onConfirm={() => void tries(drafts.withdraw(""))}>
          <Button danger type="text">{t("withdraw")}</Button>
        </Popconfirm>
      )}
    >
      <Table<Revision>
        size="small" rowKey="revision" dataSource={revisions} pagination={{ pageSize: 20, hideOnSinglePage: true }} locale={{ emptyText: <span className="soft">{t("vacant")}</span> }} scroll={{ x: "max-content" }}
        columns={[
          { title: t("version"), dataIndex: "revision" },
          { title: t("time"), render: (_, { at }) => <When at={at} /> },
          { title: t("name"), dataIndex: "by" },
          { title: t("reason"), render: (_, { note, is_of_files: isOfFiles }) => (isOfFiles ? t("filesHold") : note) },
          { title: "", key: "look", render: (_, { revision, is_of_files: isOfFiles }) => !isOfFiles && <Button size="small" aria-label={`${t("compareVersions")} ${revision}`} onClick={() => void look(revision)}>{t("compareVersions")}</Button> },
        ]}
      />
      <Drawer
        open={shown !== undefined} size={900} title={`${t("compareVersions")} ${shown?.revision ?? ""}`} onClose={() => setShown(undefined)}
        extra={<Button onClick={() => void tries(drafts.restore(shown!.revision)).then(() => setShown(undefined))}>{t("takeAgain")}</Button>}
      >
        <p className="soft">{t("restoreKeepsPeople")}</p>
        {shown && <Difference before={shown.texts} after={draft.held} />}
      </Drawer>
    </Sheet>
  );
}
