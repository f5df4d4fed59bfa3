// Saves, discards or removes the open flow.

import { Button, Popconfirm } from "antd";
import type { ReactElement } from "react";

import { editing, type Plan, removing, setting, Taken } from "../admin/changes";
import { type Catalog, useCatalog } from "../admin/objects";
import { useSave } from "../admin/save";
import { useText } from "../context";
import { Mark } from "../parts";
import { useFlows } from "./drafts";

export function FlowActions({ flow }: { flow: string }): ReactElement {
  const { t } = useText();
  const catalog = useCatalog();
  const { drafts, work } = useFlows(flow);
  const { save, isSaving } = useSave();
  const isEdited = work !== undefined;

  async function submit(): Promise<void> {
    if (!(await drafts.load())) return;
    const { before, text, conflicts = [] } = drafts.work(flow);
    function plan(now: Catalog): Plan {
      if (before !== undefined) {
        const { changes, overwrites } = editing(now, "flow", flow, { text: before }, { text });
        return { changes, overwrites: { kind: "flow", keys: [...conflicts, ...(overwrites?.keys ?? [])] } };
      }
      if (now.stored("flow", flow)) throw new Taken();
      return { changes: [setting(now, "flow", flow, { text })] };
    }
    if (await save(plan)) await drafts.load(flow);
  }
  async function remove(): Promise<void> {
    const title = t("adminRemoveAsk", { name: catalog.title("flow", flow) });
    if (await save((now) => removing(now, "flow", flow), { question: [title, t("remove")] })) await drafts.load(flow);
  }
  return (
    <>
      {isEdited && <Mark tone="writes">{t("adminUnsaved")}</Mark>}
      {isEdited && (
        <Popconfirm title={t("discardAsk")} okText={t("discard")} onConfirm={() => drafts.load(flow)}>
          <Button type="text">{t("discard")}</Button>
        </Popconfirm>
      )}
      {catalog.value("flow", flow) && (
        <Button danger type="text" onClick={remove}>
          {t("remove")}
        </Button>
      )}
      {catalog.formKind("flow", flow) !== "flow" && (
        <Button href={catalog.link("flow", flow)}>{t("adminOpenForm")}</Button>
      )}
      <Button type="primary" disabled={!isEdited} loading={isSaving} onClick={submit}>
        {t("keep")}
      </Button>
    </>
  );
}
