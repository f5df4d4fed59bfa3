// The fields of numbers and menus that choose destinations.

import { Button, Select } from "antd";
import type { ReactElement } from "react";

import { useText } from "../context";
import { Address, Refusal } from "./controls";
import { DestinationPicker } from "./destination-picker";
import { answerKeys, answerOf } from "./destinations";
import { useCatalog } from "./objects";
import { KEYS, type MenuOption } from "./simple-flows";
import type { Special } from "./special";
import type { Entry } from "./types";
import { listIn, patched } from "./values";
import { word } from "./words";

export function Answer({ label, entry, set }: Pick<Special, "label" | "entry" | "set">): ReactElement {
  const { language } = useText();
  const value = answerOf(entry);
  return (
    <div className="set-rows">
      <DestinationPicker isOfNumber label={label} value={value} change={(to) => set(answerKeys(to))} />
      {value === "target:" && (
        <Address
          label={word(language, "target")}
          value={String(entry["target"])}
          change={(target = "sip:") => set({ target })}
        />
      )}
      {value === "reject:" && (
        <Refusal
          label={word(language, "reject")}
          value={Number(entry["reject"])}
          change={(reject) => set({ reject })}
        />
      )}
    </div>
  );
}

/** A shortcut to the number's most common routing rule. */
export function WhenClosed({ label, entry, set }: Special): ReactElement {
  const { t, language } = useText();
  const calendars = useCatalog().options("calendar");
  const rules = listIn<Entry>(entry, "when");
  const rule = rules.find((one) => one["closed"] && !["open", "callers", "share", "site"].some((key) => one[key]));
  function put(keys: Entry): void {
    const next = patched(rule ?? { closed: calendars[0]?.value }, keys);
    const kept = answerOf(next) ? [next] : [];
    set({ when: rule ? rules.flatMap((one) => (one === rule ? kept : one)) : [...rules, ...kept] });
  }
  if (calendars.length === 0)
    return <Button href="#/admin/calendar/new">{t("addOne", { what: word(language, "one:calendar") })}</Button>;
  return (
    <div className="set-rows">
      <Answer label={label} entry={rule ?? {}} set={put} />
      {rule && (
        <Select
          prefix={word(language, "calendar") + t("colon")}
          aria-label={word(language, "calendar")}
          value={String(rule["closed"])}
          options={calendars}
          onChange={(closed) => put({ closed })}
        />
      )}
    </div>
  );
}

export function MenuOptions({ entry, set }: Special): ReactElement {
  const { t } = useText();
  const options = listIn<MenuOption>(entry, "options");
  const free = KEYS.filter((key) => options.every((option) => option.key !== key));
  function put(old: string | undefined, ...added: MenuOption[]): void {
    const all = [...options.filter(({ key }) => key !== old), ...added];
    set({ options: KEYS.flatMap((key) => all.filter((option) => option.key === key)) });
  }
  return (
    <div className="set-rows">
      {options.map(({ key, to }) => (
        <div key={key} className="set-line admin-option">
          <Select
            aria-label={t("adminKeyChange", { key })}
            value={key}
            options={[key, ...free].map((value) => ({ value }))}
            onChange={(other) => put(key, { key: other, to })}
          />
          <DestinationPicker
            label={t("adminKey", { key })}
            value={to}
            change={(other) => put(key, { key, to: other })}
          />
          <Button type="text" aria-label={`${t("remove")} ${t("adminKey", { key })}`} onClick={() => put(key)}>
            ✕
          </Button>
        </div>
      ))}
      {free.length > 0 && (
        <Button size="small" onClick={() => put(undefined, { key: free[0] ?? "" })}>
          {t("adminKeyAdd")}
        </Button>
      )}
    </div>
  );
}
