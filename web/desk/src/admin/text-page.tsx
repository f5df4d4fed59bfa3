// The whole configuration as TOML, to export, import or edit.

import { Alert, Button, Spin, Upload } from "antd";
import { applyPatch, structuredPatch } from "diff";
import type { ReactElement } from "react";

import { useText } from "../context";
import { errorText } from "../errors";
import { ExportButton } from "../export-button";
import { readUtf8 } from "../imports/utf8";
import { Head, Sheet } from "../parts";
import { refresh } from "../query";
import { useRoute } from "../routes";
import { Comparison, useChecked } from "./comparison";
import { Editor } from "./editor";
import { useSave, useTries } from "./save";
import { useUnsaved } from "./unsaved";
import { word } from "./words";

export default function TextPage(): ReactElement {
  const { t, language } = useText();
  const [tries, { replace, isSaving }] = [useTries(), useSave()];
  const { answer: held, error } = useRoute("GET /configuration", {});
  const [work, setWork] = useUnsaved<{ before: string; toml: string }>("text");
  const before = work?.before ?? held?.text ?? "";
  // What others have saved since the editing began is merged in.
  const merged =
    work && held && before !== held.text
      ? applyPatch(held.text, structuredPatch("", "", before, work.toml))
      : work?.toml;
  const draft = { text: merged || (work?.toml ?? before), flows: held?.flows ?? {} };
  const checked = useChecked(draft, !!work && !!held);
  if (!held) return error ? <Alert type="error" showIcon title={error} /> : <Spin />;
  const faults = checked.data?.faults ?? [];
  const write = (toml: string): void =>
    setWork(toml === held.text ? undefined : { before: merged === false ? before : held.text, toml });
  const apply = async (): Promise<void> => {
    const isSaved = await replace(
      held,
      draft,
      t("adminNoteImport"),
      merged === false ? { question: [t("adminTextClash"), t("adminSaveAnyway")] } : {},
    );
    await refresh("/api/v1/configuration");
    if (isSaved) setWork(undefined);
  };
  function upload(file: File): false {
    void tries(readUtf8(file).then(write));
    return false;
  }
  const lines = faults.map((fault) =>
    [fault.flow, fault.line && t("line", { line: fault.line }), errorText(language, fault)].filter(Boolean).join(" · "),
  );
  return (
    <>
      <Head title={word(language, "section:text")}>
        {work && (
          <Button type="text" onClick={() => setWork(undefined)}>
            {t("discard")}
          </Button>
        )}
        <ExportButton name="call-centre" formats={["toml"]} file={async () => new Blob([draft.text])} />
        <Upload accept=".toml" showUploadList={false} beforeUpload={upload}>
          <Button>{t("fromFile")}</Button>
        </Upload>
        <Button type="primary" disabled={!work} loading={isSaving} onClick={apply}>
          {t("adminSave")}
        </Button>
      </Head>
      <div className="admin-object">
        <div className="stack">
          <Editor label={t("text")} text={draft.text} faults={faults.filter(({ flow }) => !flow)} write={write} />
          {lines.map((line) => (
            <Alert key={line} type="error" showIcon title={line} />
          ))}
        </div>
        {work && (
          <Sheet title={t("adminUnsaved")}>
            <Comparison held={held} draft={draft} />
          </Sheet>
        )}
      </div>
    </>
  );
}
