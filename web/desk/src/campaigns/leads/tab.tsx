// A campaign's leads: filters, the matching rows, and actions for the selected ones or for all that match.

import { Button, Checkbox, Spin } from "antd";
import { type ReactElement, useState } from "react";
import type { Http } from "tandem-client";
import { linkTo, useFilters, usePathParts } from "../../address";
import { useDesk, useText } from "../../context";
import { ExportButton } from "../../export-button";
import { Wrong } from "../../orders/parts";
import { useWords } from "../../orders/words";
import { Sheet, Vacant, When } from "../../parts";
import { usePagedRead, useRead } from "../../read";
import type { Key } from "../../text";
import type { Campaign } from "../api";
import { Table } from "../parts";
import { resultLabel } from "../results/retired";
import { outcomeWords } from "../timeline";
import { LeadActions } from "./actions";
import { filterOf, LeadFilters } from "./filters";
import { LeadPage } from "./lead";
import { Consent, State } from "./state";

/** A running campaign changes all the time, and every page that was loaded is fetched again. Reasons follow the clock. */
const SELDOM = { everyMs: 30_000, throttleMs: 10_000 };

const HEADINGS: Key[] = ["name", "planPhone", "list", "state", "attempts", "planLastCall", "planConsent"];

export function LeadsTab({ campaign }: { campaign: Campaign }): ReactElement {
  const lead = Number(usePathParts()[2]);
  return lead ? <LeadPage key={lead} campaign={campaign} number={lead} /> : <Leads campaign={campaign} />;
}

function Leads({ campaign }: { campaign: Campaign }): ReactElement {
  const { api } = useDesk();
  const { t, language } = useText();
  const filter = filterOf(useFilters()[0]);
  const [path, query] = [{ campaign: campaign.number }, JSON.stringify(filter)];
  const input = { path, query: { filter: query } };
  const { items, error, isFetching, more } = usePagedRead("GET /campaigns/{campaign}/leads", input, SELDOM);
  const count = useRead("GET /campaigns/{campaign}/lead-count", input, { ...SELDOM, keepsPrevious: true });
  const [selection, setSelection] = useState({ query, leads: [] as number[] });
  const selected = selection.query === query ? selection.leads : [];
  const select = (leads: number[]): void => setSelection({ query, leads });
  const chosen = selected.length ? { leads: selected } : filter;
  const total = selected.length || count.answer?.leads;
  return (
    <Sheet data-testid="leads">
      <div className="stack">
        <LeadFilters campaign={campaign} columns={count.answer?.fields ?? []} />
        <div className="row">
          <b role="status">
            {t(selected.length ? "leadsSelected" : "leadsMatching", { count: total?.toLocaleString(language) ?? "…" })}
          </b>
          <LeadActions campaign={campaign} filter={chosen} disabled={!total} onDone={() => select([])} />
          <ExportButton
            name="leads"
            formats={["xlsx", "csv"]}
            disabled={!total}
            file={(format) =>
              api.download("GET /campaigns/{campaign}/lead-export", {
                path,
                query: { filter: JSON.stringify(chosen), format: format === "csv" ? "csv" : "xlsx", language },
              })
            }
          />
          {Object.keys(filter).length > 0 && (
            <a href={`${linkTo.campaign(campaign.number)}/leads`}>{t("clearFilters")}</a>
          )}
        </div>
        <Wrong error={error ?? count.error} />
        {!items && !error && <Spin />}
        {items?.length === 0 && <Vacant title={t("leadsNone")} />}
        {items?.length ? <LeadTable campaign={campaign} items={items} selected={selected} select={select} /> : null}
        {more && (
          <Button disabled={isFetching} onClick={more}>
            {t("showMore")}
          </Button>
        )}
      </div>
    </Sheet>
  );
}

interface TableProps {
  campaign: Campaign;
  items: Http.LeadView[];
  selected: number[];
  select: (leads: number[]) => void;
}

function LeadTable({ campaign, items, selected, select }: TableProps): ReactElement {
  const { t, say } = useWords();
  const shown = items.map(({ lead }) => lead.number);
  const isAll = shown.every((number) => selected.includes(number));
  const selectAll = (
    <Checkbox aria-label={t("leadsSelectShown")} checked={isAll} onChange={() => select(isAll ? [] : shown)} />
  );
  return (
    <Table title="leadsTab" headings={[<td key="all">{selectAll}</td>, ...HEADINGS]}>
      {items.map(({ lead, list_name, called_ms, outcome, result, reason }) => (
        <tr key={lead.number}>
          <td>
            <Checkbox
              aria-label={t("leadsSelect", { who: lead.name || lead.phone })}
              checked={selected.includes(lead.number)}
              onChange={({ target }) =>
                select(target.checked ? [...selected, lead.number] : selected.filter((one) => one !== lead.number))
              }
            />
          </td>
          <th scope="row">
            <a href={`${linkTo.campaign(lead.campaign)}/leads/${lead.number}`}>{lead.name || lead.phone}</a>
          </th>
          <td>{lead.phones.join(", ")}</td>
          <td>{list_name}</td>
          <td>
            <State campaign={campaign} lead={lead} reason={reason} />
          </td>
          <td>{lead.attempts}</td>
          <td>
            {result ? resultLabel(campaign, result) : outcome && say(outcomeWords(outcome))}
            <div className="soft small">{called_ms ? <When at={called_ms} /> : null}</div>
          </td>
          <td>
            <Consent lead={lead} />
          </td>
        </tr>
      ))}
    </Table>
  );
}
