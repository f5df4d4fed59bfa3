// Fields that say several keys at once, or what other entries say of this one.

import { Input, InputNumber, Select, Typography } from "antd";
import { createContext, useContext, useRef, useState, type ComponentType, type ReactNode } from "react";

import { useText } from "../context";
import { Address, List, Refusal, TabLeaves } from "./controls";
import type { Draft, Entry } from "./drafts";
import { choicesFor, called, flowChoices, listOf, nameKey } from "./entries";
import { useDraft } from "./bar";
import { TOGETHER } from "./layout";
import { PROVIDERS } from "./providers";
import { Week } from "./week";
import { word } from "./words";
import { ZoneSelect } from "./zone-select";
import { Year } from "./year";

interface Special {
  of: string;
  label: string;
  entry: Entry;
  set: (changes: Entry) => void;
  /** The form of one of the entry's tables. */
  table: (key: string) => ReactNode;
}

/** The entry of the form around these: others name it by this, which it gets at the latest when they do. */
export const Own = createContext<() => string>(() => "");

/** Who or what answers: one choice, whatever its key. */
function Answer({ label, entry, set }: Special) {
  const { language } = useText();
  const { draft } = useDraft();
  const keys = TOGETHER["+answer"]!;
  const given = keys.find((key) => entry[key] !== undefined && entry[key] !== false);
  // Chosen, and not yet written.
  const [open, setOpen] = useState<string>();
  const key = given ?? open;
  if (!draft) return null;
  const listed = ["queue", "flow", "agent", "service"].map((key) => {
    const known = key === "flow" ? flowChoices(draft) : choicesFor(draft.entries, key)!;
    return { label: word(language, `answer:${key}`), title: key, options: known.map(({ value, label }) => ({ value: `${key}:${value}`, label })) };
  });
  const others = ["outside", "target", "echo", "reject"].map((key) => ({ value: `${key}:`, label: word(language, `answer:${key}`) }));
  const isListed = key && !["outside", "target", "echo", "reject"].includes(key);

  function choose(to: string) {
    const [key, value] = [to.slice(0, to.indexOf(":")), to.slice(to.indexOf(":") + 1)];
    const none = Object.fromEntries(keys.map((key) => [key, undefined]));
    setOpen(key);
    set({ ...none, ...(value ? { [key]: value } : key === "echo" ? { echo: true } : key === "reject" ? { reject: 486 } : {}) });
  }
  return (
    <div className="set-rows">
      <TabLeaves>
        <Select
          showSearch={{ optionFilterProp: "label" }} listHeight={420} aria-label={label} style={{ width: "100%" }} value={key ? (isListed ? `${key}:${String(entry[key])}` : `${key}:`) : null} onChange={choose}
          options={[...listed.filter(({ options }) => options.length > 0), { label: word(language, "answer:others"), title: "others", options: others }]}
        />
      </TabLeaves>
      {key === "outside" && <Input autoFocus inputMode="tel" aria-label={word(language, "outside")} value={String(entry["outside"] ?? "")} onChange={(event) => set({ outside: event.target.value })} />}
      {key === "target" && <Address label={word(language, "target")} value={entry["target"] as string | undefined} change={(target) => set({ target })} />}
      {key === "reject" && <Refusal label={word(language, "reject")} value={entry["reject"] as number | undefined} change={(reject) => set({ reject })} />}
    </div>
  );
}

/** Entries of another section that name this one. */
function linked(section: string, key: string, isList: boolean) {
  return function Linked({ of, label, entry }: Special) {
    const { drafts, draft } = useDraft();
    const named = useContext(Own);
    const all = listOf(draft!.entries, section);
    const id = entry[nameKey(of)] as string | undefined;
    const names = (one: Entry) => id !== undefined && (isList ? ((one[key] ?? []) as string[]).includes(id) : one[key] === id);
    const [picked, setPicked] = useState(() => all.flatMap((one, place) => (names(one) ? [String(place)] : [])));
    function change(to: string[]) {
      const own = named();
      setPicked(to);
      all.forEach((one, place) => {
        const [was, is] = [picked.includes(String(place)), to.includes(String(place))];
        if (was === is) return;
        const others = ((isList ? one[key] : undefined) ?? []) as string[];
        const value = isList ? [...others.filter((other) => other !== own), ...(is ? [own] : [])] : is ? own : null;
        drafts.type({ key: section, entry: place, value: { ...one, [key]: value } });
      });
    }
    return <List isFree={false} label={label} value={picked} change={change} choices={all.map((one, place) => ({ value: String(place), label: called(section, one) }))} />;
  };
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
    set({ ...Object.fromEntries(before.map((key) => [key, undefined])), ...known });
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
  const at = `${location.origin}/api/v1/channels/${id}`;
  // Twilio repeats a webhook that has failed only if its address asks for that.
  const retries = String((entry["sms"] as Entry | undefined)?.["url"]).includes("/2010-04-01/Accounts/") ? "#rc=5&rp=5xx,ct,rt" : "";
  const [how, ...lines] = kind === "chat" ? ["chat", `<script src="${location.origin}/chat.js" data-channel="${id}" async></script>`, `${location.origin}/chat/${id}`]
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
      {hasHelpPage && <>{word(language, "entrance:help")}{copyable(`${location.origin}/help/${id}`)}</>}
    </div>
  );
}

export const SPECIAL: Record<string, ComponentType<Special>> = {
  "+answer": Answer,
  "+crew": linked("agent", "queues", true),
  "+keepers": linked("queue", "calendar", false),
  "+provider": Provider,
  "+kind": Kind,
  "+entrance": Entrance,
  "+days": ({ label, entry, set }) => <Year hours={entry["hours"]} label={label} closed={entry["closed"]} special={entry["special"]} change={set} />,
  hours: ({ label, entry, set }) => <Week label={label} value={entry["hours"] as Record<string, unknown> | undefined} change={(hours) => set({ hours })} />,
  zone: Zone,
  // The share of calls by lot, in a hundred.
  share: ({ label, entry, set }) => <InputNumber aria-label={label} min={1} max={99} suffix="%" value={(entry["share"] as number | undefined) ?? null} onChange={(share) => set({ share: share ?? undefined })} />,
};

/** What is said in an entry by a field of several keys, or by others, for lists. */
export function summary(draft: Draft, section: string, key: string, entry: Entry): string {
  if (key === "+crew") {
    const crew = listOf(draft.entries, "agent").filter((agent) => ((agent["queues"] ?? []) as string[]).includes(String(entry["id"])));
    return crew.map((agent) => called("agent", agent)).join(", ");
  }
  const of = (TOGETHER[key] ?? []).find((key) => entry[key] !== undefined && entry[key] !== false);
  if (!of) return "";
  const value = String(entry[of]);
  return (of === "flow" ? flowChoices(draft) : choicesFor(draft.entries, of))?.find((choice) => choice.value === value)?.label ?? value;
}
