// The lists of reviews and of findings, with their filters in the page's address.

import { Button, Spin } from "antd";
import type { ReactElement, ReactNode } from "react";

import { linkTo, useFilters } from "../address";
import { useText } from "../context";
import type { Option } from "../inbox/settings/fields";
import { Wrong } from "../orders/parts";
import { Sheet, Vacant, When } from "../parts";
import { type Paged, usePagedRead } from "../read";
import { periodIn } from "../reports/period-address";
import { PeriodFilter } from "../reports/period-filter";
import { Headings } from "../sales/parts";
import type { Key } from "../text";
import { VisibleRows } from "../visible-rows";
import { ChoiceFilter } from "../workforce/filters";
import { type Choices, FINDING_STATES, KINDS, REVIEW_STATES } from "./api";
import { detailOf, FindingMark, ReviewMark, Score } from "./parts";

/** The address's filters. A state that the list does not have filters nothing. */
function useListFilters<State extends string>(states: Record<State, unknown>) {
  const [filters] = useFilters();
  const state = (Object.keys(states) as State[]).find((one) => one === filters["state"]) ?? null;
  return { ...periodIn(filters, "always"), agent: filters["agent"] || null, state };
}

interface ListProps<T> {
  list: Paged<T>;
  choices: Choices;
  states: Option[];
  headings: Key[];
  empty: [title: Key, hint: Key];
  row: (item: T) => ReactNode;
}

function List<T extends { number: number }>(props: ListProps<T>): ReactElement {
  const { list, choices, states, headings, empty, row } = props;
  const { t } = useText();
  const setUp = <Button href="#/quality/setup">{t("qaSetup")}</Button>;
  return (
    <div className="stack">
      <div className="row">
        <PeriodFilter fallback="always" />
        <ChoiceFilter name="state" options={states} />
        {choices.isReviewer && <ChoiceFilter name="agent" options={choices.people} />}
      </div>
      <Sheet data-testid="quality-list">
        <Wrong error={list.error} />
        {!list.items && !list.error && <Spin />}
        {list.items?.length === 0 && (
          <Vacant title={t(empty[0])} hint={choices.isReviewer && t(empty[1])}>
            {choices.isReviewer && setUp}
          </Vacant>
        )}
        {Boolean(list.items?.length) && (
          <div className="wide">
            <table className="list">
              <Headings texts={headings} />
              <VisibleRows items={list.items ?? []} row={(item) => <tr key={item.number}>{row(item)}</tr>} />
            </table>
          </div>
        )}
        {list.more && <Button onClick={list.more}>{t("next")}</Button>}
      </Sheet>
    </div>
  );
}

export function Reviews({ choices }: { choices: Choices }): ReactElement {
  const { t } = useText();
  const [{ state }] = useFilters();
  const query = { ...useListFilters(REVIEW_STATES), waiting: state === "waiting" };
  const states = Object.entries(REVIEW_STATES).map(([value, [key]]) => ({ value, label: t(key) }));
  return (
    <List
      list={usePagedRead("GET /quality/reviews", { query })}
      choices={choices}
      states={[{ value: "waiting", label: t("qaWaiting") }, ...states]}
      headings={["qaReview", "qaContact", "agent", "qaReviewer", "state", "qaScore"]}
      empty={["qaNoReviews", "qaNoReviewsHint"]}
      row={(review) => (
        <>
          <th scope="row">
            <a href={linkTo.review(review.number)}>{t("qaReviewNumber", { number: review.number })}</a>
          </th>
          <td>
            {t(KINDS[review.kind])} · <When at={review.began} />
          </td>
          <td>{choices.nameOf(review.agent)}</td>
          <td>{choices.nameOf(review.reviewer)}</td>
          <td>
            <ReviewMark review={review} />
          </td>
          <td>
            <Score review={review} />
          </td>
        </>
      )}
    />
  );
}

export function Findings({ choices }: { choices: Choices }): ReactElement {
  const { t } = useText();
  return (
    <List
      list={usePagedRead("GET /quality/findings", { query: useListFilters(FINDING_STATES) })}
      choices={choices}
      states={Object.entries(FINDING_STATES).map(([value, [key]]) => ({ value, label: t(key) }))}
      headings={["qaRule", "qaEvidence", "qaContact", "agent", "state"]}
      empty={["qaNoFindings", "qaNoFindingsHint"]}
      row={(finding) => (
        <>
          <th scope="row">
            <a href={linkTo.inspected(finding.kind, finding.contact)}>{finding.name}</a>
          </th>
          <td>{detailOf(t, finding.evidence)}</td>
          <td>
            {t(KINDS[finding.kind])} · <When at={finding.began} />
          </td>
          <td>{choices.nameOf(finding.evidence.agent)}</td>
          <td>
            <FindingMark finding={finding} />
          </td>
        </>
      )}
    />
  );
}
