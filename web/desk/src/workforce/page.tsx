// The page `#/shifts`: the shift plan and attendance. Agents see their own.

import "../staff.css";

import type { ReactElement } from "react";
import { useNavigate } from "react-router";

import { usePathParts } from "../address";
import { useDesk, useText } from "../context";
import { Head } from "../parts";
import { isAtLeast } from "../rights";
import { TabBar } from "../tab-bar";
import { Attendance } from "./attendance";
import { Plan } from "./plan";

export default function ShiftsPage(): ReactElement {
  const { t } = useText();
  const navigate = useNavigate();
  const [part] = usePathParts();
  const plans = isAtLeast(useDesk().person, "supervisor", "workforce");
  const tabs = [
    { value: "plan", label: t("shiftPlan"), content: <Plan plans={plans} /> },
    { value: "attendance", label: t("attendance"), content: <Attendance plans={plans} /> },
  ];
  const shown = tabs.find(({ value }) => value === part) ?? tabs[0];
  return (
    <div className="staff-page">
      <Head title={t("shifts")} />
      <TabBar
        label={t("shifts")}
        tabs={tabs}
        value={shown?.value}
        onChange={(tab) => void navigate(`/shifts/${tab}`)}
      />
      {shown?.content}
    </div>
  );
}
