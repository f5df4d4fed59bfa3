// The whole configuration as TOML, to export, import or edit.

import { Alert, Button, Spin, Upload } from "antd";
import { applyPatch, structuredPatch } from "diff";
import type { ReactElement } from "react";
import { useText } from "../context";
import { errorText } from "../errors";
import { ExportButton } from "../export-button";
import { useForm } from "../form";
import { readUtf8 } from "../imports/utf8";
import { Head, Sheet } from "../parts";
import { useRead } from "../read";
import { useWrite } from "../write";
import { Comparison } from "./comparison";
import { Editor } from "./editor";
import { useCatalog } from "./objects";
import { useSave } from "./save";
import { word } from "./words";

export default function TextPage(): ReactElement {
  const { t, language } = useText();
  const [catalog, { run }, { replace, isSaving }] = [useCatalog(), useWrite(), useSave()];
  const { answer: held, error } = useRead("GET /configuration", {});
  const form = useForm<{ before: string; toml: string } | null>({ name: "admin.text", saved: null, outlivesTab: true });
  const work = form.value;
  const before = work?.before ?? held?.text ?? "";
  // What others have saved since the editing began is merged in.
  const merged =
    work && held && before !== held.text
      ? applyPatch(held.text, structuredPatch("", "", before, work.toml))
      : work?.toml;
  const draft = { text: merged || (work?.toml ?? before), flows: held?.flows ?? {} };
  const checked = useRead("POST /configuration/draft", work && held ? { json: { draft, edits: [] } } : undefined);
  if (!held) return error ? <Alert type="error" showIcon title={error} /> : <Spin />;
  const faults = checked.answer?.faults ?? [];
  const write = (toml: string): void =>
    form.set(toml === held.text ? null : { before: merged === false ? before : held.text, toml });
  const apply = async (): Promise<void> => {
    const isSaved = await replace(
      held,
      draft,
      t("adminNoteImport"),
      merged === false ? { question: [t("adminTextClash"), t("saveAnyway")] } : {},
    );
    if (isSaved) form.discard();
  };
  function upload(file: File): false {
    void run(() => readUtf8(file).then(write));
    return false;
  }
  const lines = faults.map((fault) =>
    [
      fault.flow && catalog.title("flow", fault.flow),
      fault.line && t("line", { line: fault.line }),
      errorText(language, fault),
    ]
      .filter(Boolean)
      .join(" · "),
  );
  return (
    <>
      <Head title={word(language, "section:text")}>
        {work && (
          <Button type="text" onClick={form.discard}>
            {t("discard")}
          </Button>
        )}
        <ExportButton name="call-centre" formats={["toml"]} file={async () => new Blob([draft.text])} />
        <Upload accept=".toml" showUploadList={false} beforeUpload={upload}>
          <Button>{t("fromFile")}</Button>
        </Upload>
        <Button type="primary" disabled={!work} loading={isSaving} onClick={apply}>
          {t("keep")}
        </Button>
      </Head>
      <div className="admin-object">
        <div className="stack">
          {/* While it has the focus, it takes no new text. */}
          <Editor
            key={held.text}
            label={t("text")}
            text={draft.text}
            faults={faults.filter(({ flow }) => !flow)}
            write={write}
          />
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
