// The page `#/quality`: reviews, findings and their settings. Agents see their own results and appraisal.

import "../staff.css";

import type { ReactElement } from "react";
import { useNavigate } from "react-router";

import { useFilters, usePathParts } from "../address";
import { useText } from "../context";
import { Head } from "../parts";
import { Appraisal } from "../reports/appraisal";
import { periodIn } from "../reports/period-address";
import { PeriodFilter } from "../reports/period-filter";
import { TabBar } from "../tab-bar";
import { KINDS, useChoices } from "./api";
import { ContactPage, ReviewPage } from "./contact";
import { Findings, Reviews } from "./lists";
import { Setup } from "./setup";

const isKind = (part: string): part is keyof typeof KINDS => Object.hasOwn(KINDS, part);

export default function QualityPage(): ReactElement {
  const { t } = useText();
  const navigate = useNavigate();
  const [part = "", id] = usePathParts();
  const [filters] = useFilters();
  const choices = useChoices();
  if (id && part === "review") return <ReviewPage key={id} number={Number(id)} choices={choices} />;
  if (id && isKind(part)) return <ContactPage key={id} kind={part} id={id} choices={choices} />;

  const own = (
    <div className="stack">
      <div className="row">
        <PeriodFilter fallback="thisMonth" />
      </div>
      <Appraisal span={{ period: periodIn(filters, "thisMonth") }} />
    </div>
  );
  const tabs = [
    { value: "reviews", label: t("qaReviews"), content: <Reviews choices={choices} /> },
    { value: "findings", label: t("qaFindings"), content: <Findings choices={choices} /> },
    choices.isReviewer
      ? { value: "setup", label: t("qaSetup"), content: <Setup choices={choices} /> }
      : { value: "appraisal", label: t("appraisal"), content: own },
  ];
  const shown = tabs.find(({ value }) => value === part) ?? tabs[0];
  return (
    <div className="staff-page">
      <Head title={t("qaTitle")} />
      <TabBar
        label={t("qaTitle")}
        tabs={tabs}
        value={shown?.value}
        onChange={(tab) => void navigate(`/quality/${tab}`)}
      />
      {shown?.content}
    </div>
  );
}
