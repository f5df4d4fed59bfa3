// Saved views of the table of work orders: one's own, and those that a supervisor has shared.

import { App, Button, Checkbox, Dropdown, Input, type MenuProps, Modal } from "antd";
import { type ReactNode, useState } from "react";
import { useNavigate } from "react-router";
import type { Http } from "tandem-client";

import { type Filters, useFilters } from "../address";
import { useDesk, useText } from "../context";
import { useRead } from "../read";
import { roleIn } from "../rights";
import type { Call } from "../routes";
import { useWrite } from "../write";
import { Form, Wrong } from "./parts";
import { savedFilters } from "./view";

const NAME_CHARACTERS_MAX = 60;

function searchOf(filters: Filters = {}): string {
  return String(new URLSearchParams(savedFilters(filters)));
}

function keyOf({ name, shared }: Http.SavedView): string {
  return String(new URLSearchParams({ name, shared: String(shared ?? false) }));
}

export function SavedViews(): ReactNode {
  const { person } = useDesk();
  const { t } = useText();
  const { modal } = App.useApp();
  const { run } = useWrite();
  const navigate = useNavigate();
  const [filters] = useFilters();
  const { answer: views = [], error } = useRead("GET /orders/views", {});
  const [isSaving, setSaving] = useState(false);
  const canShare = ["supervisor", "administrator"].includes(roleIn(person, "work-orders"));
  const current = views.filter((view) => searchOf(view.filters) === searchOf(filters));

  function remove({ name, shared = false }: Http.SavedView): void {
    modal.confirm({
      title: t("orderViewDelete", { name }),
      content: shared && t("orderViewDeleteShared"),
      okText: t("orderDelete"),
      okButtonProps: { danger: true },
      cancelText: t("cancel"),
      onOk: () => run((call) => call("DELETE /orders/views", { query: { name, shared } })),
    });
  }
  const groups = [true, false].map((shared) => ({
    type: "group" as const,
    key: String(shared),
    label: t(shared ? "orderViewsShared" : "orderViewsOwn"),
    children: views
      .filter((view) => Boolean(view.shared) === shared)
      .map((view) => ({
        key: keyOf(view),
        label: view.name,
        onClick: () => void navigate(`/orders?${searchOf(view.filters)}`),
      })),
  }));
  const items: MenuProps["items"] = [
    ...(error ? [{ key: "error", label: error, disabled: true }] : []),
    ...groups.filter(({ children }) => children.length > 0),
    ...(views.length > 0 ? [{ type: "divider" as const }] : []),
    { key: "save", label: t("orderViewSave"), onClick: () => setSaving(true) },
    ...current
      .filter((view) => canShare || !view.shared)
      .map((view) => ({
        key: `delete ${keyOf(view)}`,
        danger: true,
        label: t("orderViewDelete", { name: view.name }),
        onClick: () => remove(view),
      })),
  ];
  const label = current[0] ? t("orderViewNamed", { name: current[0].name }) : t("views");
  return (
    <>
      <Dropdown trigger={["click"]} autoFocus menu={{ items, className: "order-views" }}>
        <Button title={label}>
          <span className="order-short order-view-name">{label}</span>
        </Button>
      </Dropdown>
      {isSaving && <SaveView views={views} filters={filters} canShare={canShare} close={() => setSaving(false)} />}
    </>
  );
}

interface SaveProps {
  views: Http.SavedView[];
  filters: Filters;
  canShare: boolean;
  close: () => void;
}

function SaveView({ views, filters, canShare, close }: SaveProps): ReactNode {
  const { t } = useText();
  const { isBusy, error, run } = useWrite({ isInline: true });
  const [name, setName] = useState("");
  const [shared, setShared] = useState(false);
  const view = { name: name.trim(), shared, filters: savedFilters(filters) };
  async function save(call: Call): Promise<void> {
    if (!view.name) throw new Error(t("orderRequired", { field: t("orderViewName") }));
    await call("PUT /orders/views", { json: view });
    close();
  }
  return (
    <Modal open title={t("orderViewSaveTitle")} footer={null} mask={{ closable: false }} onCancel={close}>
      <Form send={() => run(save)}>
        <div className="order-field">
          {t("orderViewName")}
          <Input
            autoFocus
            aria-label={t("orderViewName")}
            maxLength={NAME_CHARACTERS_MAX}
            value={name}
            onChange={(event) => setName(event.target.value)}
          />
        </div>
        {canShare && (
          <Checkbox checked={shared} onChange={(event) => setShared(event.target.checked)}>
            {t("orderViewShare")}
          </Checkbox>
        )}
        {!isBusy && views.some((other) => keyOf(other) === keyOf(view)) && (
          <div role="status">{t("orderViewReplaces")}</div>
        )}
        <Wrong error={error} />
        <div className="row">
          <Button type="primary" htmlType="submit" loading={isBusy}>
            {t("orderViewSaveTitle")}
          </Button>
          <Button onClick={close}>{t("cancel")}</Button>
        </div>
      </Form>
    </Modal>
  );
}
