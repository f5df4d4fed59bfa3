// A call through the flow as it is being edited, without a telephone.

import { Button, Checkbox, Input } from "antd";
import { useEffect, useState } from "react";

import { destinationName } from "../admin/destinations";
import { useCatalog } from "../admin/objects";
import type { FlowFile } from "../admin/types";
import { word } from "../admin/words";
import { useText } from "../context";
import { Sheet } from "../parts";
import { useRead } from "../read";
import { RunQuery } from "./query";
import { Say } from "./speech";
import { listens, saved, takesSpeech } from "./steps";

/** Where the steps `customer` and `order` ask. */
const RECORDS = "tandem:records";

type Deed =
  | { deed: "listened" | "waited" | "failed" | "unavailable" }
  | { deed: "pressed"; keys: string }
  | { deed: "said"; text: string }
  | { deed: "answered"; fields: Record<string, string> };

export function Trial({ text, file, at, isUnfilled }: { text: string; isUnfilled: boolean; file: FlowFile | undefined; at: (step: string | undefined) => void }) {
  const catalog = useCatalog();
  const { t, language } = useText();
  const [deeds, setDeeds] = useState<Deed[]>([]);
  const [keys, setKeys] = useState("");
  const [fields, setFields] = useState<Record<string, string>>({});
  const [wantsSpeech, setWantsSpeech] = useState<boolean>();
  const steps = Object.values(file?.steps ?? {});
  const speech = wantsSpeech ?? steps.some(takesSpeech);

  const { answer: view, error } = useRead("POST /flows/try", { json: { text, deeds, speech, caller: "4711", called: "1000" } }, { keepsPrevious: true });
  useEffect(() => at(view?.end || view?.places.at(-1)?.flow ? undefined : view?.places.at(-1)?.step), [view]);
  useEffect(() => () => at(undefined), []);

  const does = (deed: Deed) => {
    setKeys("");
    setFields({});
    setDeeds([...deeds, deed]);
  };
  const waits = view?.end ? undefined : view?.places.at(-1)?.waits;
  const listening = waits && view?.places.at(-1)?.listens;
  const query = waits && view?.places.at(-1)?.query;
  const end = view?.end;
  const ends = end && {
    queue: `${word(language, "do:enqueue")}: ${end.end === "queue" ? catalog.title("queue", end.queue) : ""}`,
    number: `${word(language, "do:transfer")}: ${end.end === "number" ? destinationName(language, catalog, end.number) : ""}`,
    "hung-up": `${word(language, "do:hang_up")}: ${end.end === "hung-up" ? word(language, `=${end.cause}`) : ""}`,
    "call-back": word(language, "do:call_back"),
  }[end.end];

  return (
    <Sheet title={t("tryOut")} data-testid="trial" extra={<Button size="small" onClick={() => setDeeds([])}>{t("startOver")}</Button>}>
      <div className="set-rows">
        {steps.some(listens) && <Checkbox checked={speech} onChange={(event) => (setWantsSpeech(event.target.checked), setDeeds([]))}>{t("withSpeech")}</Checkbox>}
        {error && (isUnfilled ? <div className="soft">{t("stepUnfilled")}</div> : <div role="alert" className="set-fault">{error}</div>)}
        {view?.places.map((place, number) => (
          <div key={number}>
            <span className="soft small">{place.step}</span>
            {place.hears.map(({ text, language }, place) => <div key={place} lang={language ?? ""}>{text}</div>)}
            {place.query && <div><code>{place.query.query}</code>{!!place.query.parameters?.length && <div className="soft">{word(language, "parameters")}{t("colon")}{place.query.parameters.join(", ")}</div>}</div>}
            {place.url && !place.query && <div>{place.url === RECORDS ? t("asksRecords") : <code>{place.url}</code>}</div>}
            {deeds[number] && <div style={{ textAlign: "end" }}>{said(deeds[number]!, t, !!place.query)}</div>}
          </div>
        ))}
        {ends && <strong>{ends}</strong>}
        {query && <RunQuery key={deeds.length} query={query} found={(fields) => does(fields ? { deed: "answered", fields } : { deed: "failed" })} />}
        {waits === "web" && saved(file?.steps?.[view!.places.at(-1)!.step] ?? {}).map((name) => (
          <Input key={name} aria-label={name} placeholder={name} value={fields[name] ?? ""} onChange={(event) => setFields({ ...fields, [name]: event.target.value })} />
        ))}
        {listening && <Say key={`${deeds.length} ${view!.places.length}`} listening={listening} say={(text) => does({ deed: "said", text })} />}
        {waits && (
          <div className="row">
            {(waits === "prompts" || waits === "keys") && (
              <Input.Search
                aria-label={t("keypad")} placeholder={t("keypad")} enterButton={t("press")} style={{ width: 200 }} value={keys}
                onChange={(event) => setKeys(event.target.value)} onSearch={() => keys && does({ deed: "pressed", keys })}
              />
            )}
            {waits !== "keys" && waits !== "web" && <Button onClick={() => does({ deed: "listened" })}>{t(waits === "message" ? "speaks" : "goesOn")}</Button>}
            {waits === "keys" && <Button onClick={() => does({ deed: "waited" })}>{t("pressesNothing")}</Button>}
            {waits === "web" && <Button onClick={() => does({ deed: "answered", fields })}>{t("succeeds")}</Button>}
            {(waits === "web" || waits === "service") && <Button onClick={() => does({ deed: "failed" })}>{t(query ? "simulateNoRow" : "fails")}</Button>}
            {waits === "web" && view!.places.at(-1)!.url === RECORDS && <Button onClick={() => does({ deed: "unavailable" })}>{t("isUnavailable")}</Button>}
          </div>
        )}
      </div>
    </Sheet>
  );
}

function said(deed: Deed, t: ReturnType<typeof useText>["t"], isQuery: boolean): string {
  if (isQuery && deed.deed === "failed") return t("queryNoRow");
  if (isQuery && deed.deed === "answered") return Object.entries(deed.fields).map((pair) => pair.join(" = ")).join(", ") || t("queryRow");
  if (deed.deed === "pressed") return deed.keys;
  if (deed.deed === "said") return `“${deed.text}”`;
  return t(({ listened: "goesOn", waited: "pressesNothing", failed: "fails", unavailable: "isUnavailable", answered: "succeeds" } as const)[deed.deed]);
}
