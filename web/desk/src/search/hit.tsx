// One hit of the global search. It is a link, so it can also be opened in a new tab.

import type { MouseEvent, ReactElement, ReactNode } from "react";
import type { Http } from "tandem-client";

import { outcomeKey } from "../calls/outcome";
import { StageMark } from "../campaigns/planner/status";
import { STATES, useWords } from "../orders/words";
import { When } from "../parts";
import { KINDS } from "./results";

interface Props {
  id: string;
  hit: Http.SearchHit;
  isChosen: boolean;
  open: () => void;
}

export function Hit({ id, hit, isChosen, open }: Props): ReactElement {
  const { t, say } = useWords();
  const isNumbered = hit.kind === "order" || hit.kind === "conversation";

  function detail(): ReactNode {
    if (hit.kind === "campaign") return <StageMark state={hit.detail as Http.CampaignStage} />;
    if (hit.kind === "order") return say(STATES[hit.detail as Http.OrderState]);
    return hit.kind === "call" ? t(outcomeKey({ outcome: hit.detail })) : hit.detail;
  }

  function clicked(event: MouseEvent): void {
    if (event.ctrlKey || event.metaKey || event.shiftKey) return;
    event.preventDefault();
    open();
  }

  return (
    <a
      id={id}
      role="option"
      tabIndex={-1}
      aria-selected={isChosen}
      href={KINDS[hit.kind]?.link(hit.id)}
      onClick={clicked}
    >
      <b>
        {isNumbered && <span className="number">#{hit.id} · </span>}
        {hit.title}
      </b>
      <span className="small">
        {(isNumbered || ["call", "transcript"].includes(hit.kind)) && hit.at ? <When at={hit.at} /> : null}
      </span>
      <span className="small">{detail()}</span>
    </a>
  );
}
