// The call centre's configuration: where to begin, what there is, and each entry as a form.
//
// The address of the page says what is shown, so that Back leads back and a reload stays: #/configuration/queue/2 is
// the third queue, #/configuration/queue/new one that is to come.

import "./admin.css";

import { Alert, Spin } from "antd";
import { useEffect, useState } from "react";

import { usePathParts } from "../address";
import { useText } from "../context";
import { Head } from "../parts";
import { useGet } from "../query";
import { Archive } from "./archive";
import { Faults, Publish, useDraft } from "./bar";
import { Centre } from "./centre";
import { choicesFor, flowChoices } from "./entries";
import type { Draft, Fault } from "./drafts";
import { EntryPage } from "./entry";
import { Choices, type Schema } from "./field";
import { History, TextPage } from "./history";
import { FIRST, REST } from "./layout";
import { Reasons, Section } from "./section";
import { Sounds } from "./sounds";
import { Start } from "./start";
import { word } from "./words";

const FLOWS = ["flow", "waiting_flow", "after_flow"];

/** What can be chosen, by what the draft has. */
export function choicesOf(draft: Draft): React.ContextType<typeof Choices> {
  return (key) => (FLOWS.includes(key) ? flowChoices(draft) : choicesFor(draft.entries, key));
}

export default function AdminPage() {
  const { t, language } = useText();
  const { draft, drafts } = useDraft();
  const { answer: schema, error } = useGet<Schema>("/api/v1/configuration/schema");
  const [unfilled, setUnfilled] = useState<Fault[]>([]);
  const [shown = "", which] = usePathParts();
  // Whoever is done with an entry goes back to where they began it.
  const [home, setHome] = useState("");
  useEffect(() => {
    if (which === undefined) setHome(shown);
  }, [shown, which]);
  if (!draft || !schema) return error ? <Alert type="error" showIcon title={error} /> : <Spin />;

  const others: Record<string, string> = { sounds: t("sounds"), text: t("text"), archive: t("objectArchive") };
  const titleOf = (key: string) => (key === "history" ? t("revisions") : others[key]) ?? word(language, `section:${key}`);
  const tabs = [...new Set([...FIRST, ...(shown ? [shown] : []), "history"])];
  const section = schema.properties?.[shown];
  // A new entry has its number from the start, so that its form stays when the address changes to that number.
  const place = which === "new" ? drafts.next(shown) : Number(which);
  const isEntry = section?.items && which !== undefined && (which === "new" || place < drafts.next(shown));
  return (
    <Choices value={choicesOf(draft)}>
      <Head title={t("configuration")}><Publish draft={draft} unfilled={unfilled} /></Head>
      <nav className="set-tabs" aria-label={t("configuration")}>
        <a href="#/configuration" {...(shown ? {} : { "aria-current": "page" as const })}>{t("start")}</a>
        {tabs.map((key) => <a key={key} href={`#/configuration/${key}`} {...(key === shown ? { "aria-current": "page" as const } : {})}>{titleOf(key)}</a>)}
      </nav>
      {isEntry ? (
        <EntryPage key={`${shown}/${place}/${draft.era}`} section={shown} schema={section.items!} draft={draft} at={place} isNew={which === "new"} home={home} onUnfilled={setUnfilled} />
      ) : section?.items ? (
        <Section key={shown} name={shown} draft={draft} />
      ) : shown === "reasons" ? (
        <Reasons draft={draft} />
      ) : shown === "centre" && section ? (
        <Centre key={draft.era} draft={draft} schema={section} />
      ) : shown === "sounds" ? (
        <Sounds />
      ) : shown === "text" ? (
        <TextPage draft={draft} />
      ) : shown === "archive" ? (
        <Archive draft={draft} />
      ) : shown === "history" ? (
        <History draft={draft} />
      ) : (
        <Start draft={draft} rest={[...REST.map((key) => [key, titleOf(key)] as const), ...Object.entries(others)]} />
      )}
      <Faults draft={draft} unfilled={unfilled} openChannel={isEntry && shown === "channel" ? place : undefined} />
    </Choices>
  );
}
