// Fields that say several keys at once, or what other entries say of this one.

import { InputNumber, Select, Typography } from "antd";
import { useRef, useState, type ComponentType, type ReactNode } from "react";

import { useText } from "../context";
import { HOME } from "../home";
import { Accent, Country, Logo, Modules, Period, RecordRetention } from "./centre-fields";
import { MEMBERS } from "./changes";
import { List } from "./controls";
import { TOGETHER } from "./layout";
import { useCatalog } from "./objects";
import { PROVIDERS } from "./providers";
import { Exceptions, OtherTowns, Pattern } from "./rewrite-fields";
import { Answer, MenuOptions, WhenClosed } from "./routing-fields";
import { Sound } from "./sounds";
import type { Entry } from "./types";
import { listIn } from "./values";
import { Week } from "./week";
import { word } from "./words";
import { ZoneSelect } from "./zone-select";
import { Year } from "./year";

export interface Special {
  of: string;
  label: string;
  entry: Entry;
  set: (changes: Entry) => void;
  /** The form of one of the entry's tables. */
  table: (key: string) => ReactNode;
}

/** The objects of another kind that refer to this one. */
function Members({ of, label, entry, set }: Special): ReactNode {
  const { field, kind } = MEMBERS[of]!;
  return <List isFree={false} label={label} value={listIn(entry, field)} change={(ids) => set({ [field]: ids })} choices={useCatalog().options(kind)} />;
}

function Provider({ label, entry, set }: Special) {
  const { language } = useText();
  const held = PROVIDERS.find(({ entry: known }) => known["address"] !== undefined && known["address"] === entry["address"]);
  const [chosen, setChosen] = useState(held?.id ?? (entry["register_seconds"] === undefined ? undefined : "account"));
  function choose(id: string) {
    setChosen(id);
    const known = PROVIDERS.find((provider) => provider.id === id)!.entry;
    // What was filled in for another one goes with it.
    const before = Object.keys(PROVIDERS.find((provider) => provider.id === chosen)?.entry ?? {});
    set({ ...Object.fromEntries(before.map((key) => [key, undefined])), ...known, name: entry["name"] });
  }
  return (
    <Select
      aria-label={label} style={{ width: "100%" }} value={chosen ?? null} onChange={choose}
      options={PROVIDERS.map(({ id, name }) => ({ value: id, label: name ?? word(language, `provider:${id}`) }))}
    />
  );
}

function Zone({ label, entry, set }: Special) {
  return <ZoneSelect label={label} value={entry["zone"] as string | undefined} change={(zone) => set({ zone })} />;
}

const kindOf = (channel: Entry) => TOGETHER["+kind"]!.find((key) => channel[key]);

/** A channel has the table of one kind. That of another one is kept for whoever chose it by mistake. */
function Kind({ label, entry, set, table }: Special) {
  const { language } = useText();
  const before = useRef<Entry>({}).current;
  const kind = kindOf(entry);
  function choose(to: string) {
    if (kind) before[kind] = entry[kind];
    set({ ...(kind ? { [kind]: undefined } : {}), [to]: before[to] ?? {} });
  }
  return (
    <div className="set-rows">
      <Select aria-label={label} style={{ width: "100%" }} listHeight={420} value={kind ?? null} onChange={choose} options={TOGETHER["+kind"]!.map((value) => ({ value, label: word(language, value) }))} />
      {kind && <div className="set-inner">{table(kind)}</div>}
    </div>
  );
}

/** What the operator has to put into their site, or tell the service. */
function Entrance({ entry }: Special) {
  const { language } = useText();
  const kind = kindOf(entry);
  if (!kind || !entry["id"]) return null;
  const id = encodeURIComponent(String(entry["id"]));
  const at = `${HOME}/api/v1/channels/${id}`;
  // Twilio repeats a webhook that has failed only if its address asks for that.
  const retries = String((entry["sms"] as Entry | undefined)?.["url"]).includes("/2010-04-01/Accounts/") ? "#rc=5&rp=5xx,ct,rt" : "";
  const [how, ...lines] = kind === "chat" ? ["chat", `<script src="${HOME}/chat.js" data-channel="${id}" async></script>`, `${HOME}/chat/${id}`]
    : kind === "form" ? ["form", `${at}/form`]
    : kind === "fax" ? ["fax"]
    : ["mail", "smpp", "cmpp"].includes(kind) ? ["out"]
    : ["hook", `${at}/hook${kind === "sms" ? `?token=TOKEN${retries}` : ""}`];
  const copyable = (line: string) => <Typography.Text key={line} code copyable>{line}</Typography.Text>;
  const hasHelpPage = (entry["form"] as Entry | undefined)?.["help_page"] === true;
  return (
    <div className="set-rows">
      {word(language, `entrance:${how}`)}
      {lines.map(copyable)}
      {hasHelpPage && <>{word(language, "entrance:help")}{copyable(`${HOME}/help/${id}`)}</>}
    </div>
  );
}

export const SPECIAL: Record<string, ComponentType<Special>> = {
  "+answer": Answer,
  "+closed": WhenClosed,
  "+crew": Members,
  "+members": Members,
  "+keepers": Members,
  "menu.options": MenuOptions,
  "centre.numbering": Country,
  "centre.records": RecordRetention,
  "retention.keep_days": Period,
  "centre.logo": Logo,
  "centre.colour": Accent,
  "+modules": Modules,
  "centre.time_zone": ({ label, entry, set }) => <ZoneSelect isOptional label={label} value={entry["time_zone"] as string | undefined} change={(time_zone) => set({ time_zone })} />,
  "queue.music": ({ label, entry, set }) => <Sound isOptional label={label} value={String(entry["music"] ?? "")} change={(music) => set({ music })} />,
  "+provider": Provider,
  "+towns": OtherTowns,
  "rewrite.pattern": Pattern,
  "rewrite.except": Exceptions,
  "+kind": Kind,
  "+entrance": Entrance,
  "+days": ({ label, entry, set }) => <Year hours={entry["hours"]} label={label} closed={entry["closed"]} special={entry["special"]} change={set} />,
  hours: ({ label, entry, set }) => <Week label={label} value={entry["hours"] as Record<string, unknown> | undefined} change={(hours) => set({ hours })} />,
  zone: Zone,
  // The share of calls by lot, in a hundred.
  share: ({ label, entry, set }) => <InputNumber aria-label={label} min={1} max={99} suffix="%" value={(entry["share"] as number | undefined) ?? null} onChange={(share) => set({ share: share ?? undefined })} />,
};
