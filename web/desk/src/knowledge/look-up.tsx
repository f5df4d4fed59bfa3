// Search away from the page of knowledge: beside the call. The call ranks what is found.

import type { InputRef } from "antd";
import { useRef, useState } from "react";

import { useText } from "../context";
import { type Call } from "../floor";
import { Wrong } from "../orders/parts";
import { Sheet } from "../parts";
import { useRead } from "../read";
import { occasionOf, useSearch } from "./asking";
import { Finder } from "./parts";
import { Reading } from "./reading";

function LookUp({ call }: { call: Call }) {
  const [typed, type] = useState("");
  const [shown, setShown] = useState<{ number: number; question?: string | undefined }>();
  const box = useRef<InputRef>(null);
  const occasion = occasionOf(call);
  const { page, error, found, isCurrent } = useSearch(typed, { ...occasion, limit: typed ? 5 : 3 }, Boolean(typed.trim() || occasion.queue || occasion.caller));
  // Beside the call there is room for the list or for the article.
  const items = shown ? [] : page?.items;
  return (
    <div className="stack">
      <Finder
        box={box} typed={typed} type={(text) => (type(text), setShown(undefined))} items={items} isCurrent={isCurrent && items === page?.items}
        shown={shown?.number} open={(number) => setShown({ number, question: found() })}
      >
        <Wrong error={error} />
      </Finder>
      {shown && (
        <div tabIndex={0}>
          <Reading key={shown.number} number={shown.number} coming={{ ...occasion, question: shown.question ?? null }} open={(number) => setShown({ number })} close={() => (setShown(undefined), box.current?.focus())} />
        </div>
      )}
    </div>
  );
}

/** Takes no room in a centre without articles. */
export function BesideTheCall({ call }: { call: Call }) {
  const { t } = useText();
  const hasAny = useRead("GET /libraries", {}).answer?.some(({ folders }) => folders.length > 0);
  return hasAny ? <Sheet data-testid="knowledge" title={t("knowledge")}><LookUp call={call} /></Sheet> : null;
}
