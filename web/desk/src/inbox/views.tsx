// The menu of views: the lists that have no tab, and the filters that a person has saved.

import { Button, Dropdown, Input, Modal } from "antd";
import { type ReactElement, useState } from "react";

import type { Filters } from "../address";
import { Form, Wrong } from "../orders/parts";
import { useWords } from "../orders/words";
import { useWrite } from "../write";
import { usePreferences } from "./preferences";
import { LISTS } from "./words";

const NO_FILTERS = { list: "", q: "", channel: "", queue: "", label: "", agent: "" };

/** These are in the menu. */
export const WITHOUT_TAB = ["overdue", "spam"] as const;

interface Props {
  filters: Filters;
  filter: (changes: Filters) => void;
}

export function Views({ filters, filter }: Props): ReactElement {
  const { t, say } = useWords();
  const { views, put } = usePreferences();
  const { isBusy, error, run } = useWrite({ isInline: true });
  const [name, setName] = useState<string>();
  const query = String(
    new URLSearchParams(Object.keys(NO_FILTERS).flatMap((key) => (filters[key] ? [[key, filters[key]]] : []))),
  );
  const saved = Object.keys(views).find((one) => views[one] === query);
  const list = filters["q"] ? undefined : WITHOUT_TAB.find((one) => one === filters["list"]);
  const items = [
    ...WITHOUT_TAB.map((key) => ({ key, label: say(LISTS[key]), onClick: () => filter({ list: key, q: "" }) })),
    ...Object.entries(views).map(([label, value]) => ({
      key: `view ${label}`,
      label,
      onClick: () => filter({ ...NO_FILTERS, ...Object.fromEntries(new URLSearchParams(value)) }),
    })),
    { type: "divider" as const },
    saved === undefined
      ? { key: "save", label: t("inboxViewSave"), onClick: () => setName("") }
      : { key: "delete", label: t("inboxViewDelete", { name: saved }), onClick: () => run(() => put("views", saved)) },
  ];
  const save = (typed: string): unknown => run(() => put("views", typed.trim(), query).then(() => setName(undefined)));
  const current = saved ?? (list && say(LISTS[list]));
  return (
    <>
      <Dropdown autoFocus trigger={["click"]} menu={{ items }}>
        <Button size="small" className={current ? "is-on" : ""} data-testid="views">
          <span className="order-short">{current ?? t("views")}</span> ▾
        </Button>
      </Dropdown>
      {name === undefined ? (
        <Wrong error={error} />
      ) : (
        <Modal open title={t("inboxViewSave")} footer={null} onCancel={() => setName(undefined)}>
          <Form send={() => save(name)}>
            <Input
              autoFocus
              required
              maxLength={60}
              aria-label={t("inboxName")}
              placeholder={t("inboxName")}
              value={name}
              onChange={(event) => setName(event.target.value)}
            />
            <Wrong error={error} />
            <div className="row">
              <Button type="primary" htmlType="submit" loading={isBusy}>
                {t(Object.hasOwn(views, name.trim()) ? "replace" : "keep")}
              </Button>
            </div>
          </Form>
        </Modal>
      )}
    </>
  );
}
