// The page `#/quality`: reviews, findings and their settings. Agents see their own results and appraisal.

import "../staff.css";

import { Tabs } from "antd";
import type { ReactElement } from "react";
import { useNavigate } from "react-router";

import { useFilters, usePathParts } from "../address";
import { useText } from "../context";
import { Head } from "../parts";
import { Appraisal } from "../reports/appraisal";
import { periodIn } from "../reports/period-address";
import { PeriodFilter } from "../reports/period-filter";
import { KINDS, useChoices } from "./api";
import { ContactPage, ReviewPage } from "./contact";
import { Findings, Reviews } from "./lists";
import { Setup } from "./setup";

export default function QualityPage(): ReactElement {
  const { t } = useText();
  const navigate = useNavigate();
  const [part = "", id] = usePathParts();
  const [filters] = useFilters();
  const choices = useChoices();
  if (id && part === "review") return <ReviewPage key={id} number={id} choices={choices} />;
  if (id && Object.hasOwn(KINDS, part)) return <ContactPage key={id} kind={part} id={id} choices={choices} />;

  const own = (
    <div className="stack">
      <div className="row">
        <PeriodFilter fallback="thisMonth" />
      </div>
      <Appraisal span={{ period: periodIn(filters, "thisMonth") }} />
    </div>
  );
  const items = [
    { key: "reviews", label: t("qaReviews"), children: <Reviews choices={choices} /> },
    { key: "findings", label: t("qaFindings"), children: <Findings choices={choices} /> },
    choices.isReviewer
      ? { key: "setup", label: t("qaSetup"), children: <Setup choices={choices} /> }
      : { key: "appraisal", label: t("appraisal"), children: own },
  ];
  const shown = items.find(({ key }) => key === part)?.key ?? "reviews";
  return (
    <div className="staff-page">
      <Head title={t("qaTitle")} />
      <Tabs activeKey={shown} destroyOnHidden items={items} onChange={(key) => void navigate(`/quality/${key}`)} />
    </div>
  );
}
