// The entries of a section as a list, each of which leads to its form; and the reasons, which are a list by themselves.

import { Button, Input, Table } from "antd";

import { useFilters } from "../address";
import { useText } from "../context";
import { Sheet, Vacant } from "../parts";
import { useDraft } from "./bar";
import { Labels } from "./controls";
import type { Draft, Entry } from "./drafts";
import { called, choicesFor, listOf } from "./entries";
import { help } from "./help";
import { loginOf } from "./identity";
import { ConfigurationWarnings } from "./warnings";
import { COLUMNS, TOGETHER } from "./layout";
import { PeopleImport } from "./people-import";
import { masked } from "./secrets";
import { summary } from "./special";
import { EntryStatus, hasStatus, Statuses } from "./status";
import { word, wordOf } from "./words";

/** From so many on somebody searches. */
const SEARCHED = 12;

export function Section({ name, draft }: { name: string; draft: Draft }) {
  const { t, language } = useText();
  const [{ q: sought = "" }, filter] = useFilters();
  const entries = listOf(draft.entries, name);
  const isLong = entries.length > SEARCHED || sought !== "";
  const add = <Button type="primary" href={`#/configuration/${name}/new`}>{t("addOne", { what: word(language, `one:${name}`) })}</Button>;

  function shown(key: string, entry: Entry): string {
    const value = entry[key];
    if (key === "login") return loginOf(entry);
    if (key === "+kind") return word(language, TOGETHER[key]!.find((kind) => entry[kind]) ?? "");
    if (key.startsWith("+")) return summary(draft, name, key, entry);
    if (key === "role" && entry["custom_role"]) return shown("custom_role", entry);
    if (key === "role" && value === undefined) return word(language, "=agent");
    if (value === undefined || value === null) return "";
    if (value === true) return "✓";
    if (key === "hours") return Object.entries(value).map(([days, hours]) => `${days.split("-").map((day) => word(language, `day:${day}`)).join("–")} ${(hours as string[]).join(", ")}`).join("; ");
    const said = (one: unknown) => choicesFor(draft.entries, key)?.find((choice) => choice.value === one)?.label ?? word(language, `=${String(one)}`);
    return Array.isArray(value) ? value.map(said).join(", ") : typeof value === "string" ? masked(said(value)).replace(/^sip:/, "") : String(value);
  }
  const rows = entries.map((entry, place) => ({ entry, place, title: called(name, entry) || String(place + 1) }));
  const found = rows.filter(({ entry }) => JSON.stringify(entry).toLowerCase().includes(sought.toLowerCase()));
  return (
    <Sheet title={word(language, `section:${name}`)} data-testid="section" extra={<>
      {isLong && <Input allowClear aria-label={t("search")} placeholder={t("search")} style={{ width: 200 }} value={sought} onChange={(event) => filter({ q: event.target.value }, { replace: true })} />}
      {add}
    </>}>
      <p className="soft">{help(language, `section:${name}`)}</p>
      <ConfigurationWarnings section={name} />
      {entries.length === 0 ? (
        <Vacant title={t("vacant")} />
      ) : (
        <Statuses section={name}>
          <Table
            size="small" rowKey="place" dataSource={found} pagination={{ pageSize: 50, hideOnSinglePage: true }} scroll={{ x: "max-content" }}
            columns={[
              { title: t("name"), render: (_, { place, title }) => <a href={`#/configuration/${name}/${place}`}>{title}</a> },
              ...(hasStatus(name) ? [{ title: t("state"), key: "status", render: (_: unknown, { entry }: { entry: Entry }) => <EntryStatus section={name} entry={entry} draft={draft} /> }] : []),
              ...(COLUMNS[name] ?? []).map((key) => ({ title: wordOf(language, name, key), key, render: (_: unknown, { entry }: { entry: Entry }) => shown(key, entry) })),
            ]}
          />
        </Statuses>
      )}
      {name === "agent" && <PeopleImport draft={draft} />}
    </Sheet>
  );
}

export function Reasons({ draft }: { draft: Draft }) {
  const { language } = useText();
  const { drafts } = useDraft();
  const title = word(language, "section:reasons");
  return (
    <Sheet title={title}>
      <p className="soft">{help(language, "section:reasons")}</p>
      <Labels label={title} value={(draft.entries["reasons"] ?? {}) as Record<string, string>} change={(value) => drafts.type({ key: "reasons", value: Object.keys(value).length > 0 ? value : null })} />
    </Sheet>
  );
}
