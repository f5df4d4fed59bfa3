// The lists of reviews and of findings, with their filters in the page's address.

import { Button, Select, Spin } from "antd";
import { type ReactElement, type ReactNode, useEffect } from "react";
import type { Http } from "tandem-client";

import { linkTo, useFilters } from "../address";
import { useDesk, useText } from "../context";
import type { Option } from "../inbox/settings/fields";
import { Wrong } from "../orders/parts";
import { type Paged, usePages } from "../paging";
import { Sheet, Vacant, When } from "../parts";
import { refresh } from "../query";
import { periodIn } from "../reports/period-address";
import { PeriodFilter } from "../reports/period-filter";
import { Headings } from "../sales/parts";
import type { Key } from "../text";
import { type Choices, FINDING_STATES, isOfQuality, KINDS, QUALITY, REVIEW_STATES } from "./api";
import { detailOf, FindingMark, ReviewMark, Score } from "./parts";

const REFRESH_AFTER_MS = 1_000;

/** The pages of a list under the address's filters, fetched again after changes. */
function useList<T>(list: string): Paged<T> {
  const { changes } = useDesk();
  const [filters] = useFilters();
  const { agent, state } = filters;
  const query = { ...periodIn(filters, "always"), agent, ...(state === "waiting" ? { waiting: true } : { state }) };
  const given = Object.entries(query).flatMap(([name, value]) => (value ? [[name, String(value)]] : []));
  useEffect(() => {
    let timer: ReturnType<typeof setTimeout> | undefined;
    const stop = changes.listen(() => {
      if (!changes.get().some(isOfQuality)) return;
      timer ??= setTimeout(() => {
        timer = undefined;
        void refresh(`${QUALITY}/${list}?`);
      }, REFRESH_AFTER_MS);
    });
    return () => {
      clearTimeout(timer);
      stop();
    };
  }, [changes, list]);
  return usePages<T>(`${QUALITY}/${list}?${new URLSearchParams(given)}`);
}

interface ListProps<T> {
  list: Paged<T>;
  choices: Choices;
  states: Option[];
  headings: Key[];
  empty: [title: Key, hint: Key];
  row: (item: T) => ReactNode;
}

function List<T extends { number: number }>({
  list,
  choices,
  states,
  headings,
  empty,
  row,
}: ListProps<T>): ReactElement {
  const { t } = useText();
  const [filters, setFilters] = useFilters();
  const select = (name: "state" | "agent", options: Option[]): ReactElement => (
    <Select
      allowClear
      className="staff-choice"
      aria-label={t(name)}
      placeholder={t(name)}
      showSearch={{ optionFilterProp: "label" }}
      value={filters[name] ?? null}
      options={options}
      onChange={(value?: string | null) => setFilters({ [name]: value ?? "" })}
    />
  );
  const setUp = <Button href="#/quality/setup">{t("qaSetup")}</Button>;
  return (
    <div className="stack">
      <div className="row">
        <PeriodFilter fallback="always" />
        {select("state", states)}
        {choices.isReviewer && select("agent", choices.people)}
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
              <tbody>
                {list.items?.map((item) => (
                  <tr key={item.number}>{row(item)}</tr>
                ))}
              </tbody>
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
  const states = Object.entries(REVIEW_STATES).map(([value, [key]]) => ({ value, label: t(key) }));
  return (
    <List
      list={useList<Http.QualityReview>("reviews")}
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
      list={useList<Http.QualityFinding>("findings")}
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
