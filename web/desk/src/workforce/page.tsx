// The page `#/shifts`: the shift plan and attendance. Agents see their own.

import "../staff.css";

import { Tabs } from "antd";
import type { ReactElement } from "react";
import { useNavigate } from "react-router";

import { usePathParts } from "../address";
import { useDesk, useText } from "../context";
import { Head } from "../parts";
import { isAtLeast } from "../rights";
import { Attendance } from "./attendance";
import { Plan } from "./plan";

export default function ShiftsPage(): ReactElement {
  const { t } = useText();
  const navigate = useNavigate();
  const [part] = usePathParts();
  const plans = isAtLeast(useDesk().person, "supervisor", "workforce");
  const items = [
    { key: "plan", label: t("shiftPlan"), children: <Plan plans={plans} /> },
    { key: "attendance", label: t("attendance"), children: <Attendance plans={plans} /> },
  ];
  return (
    <div className="staff-page">
      <Head title={t("shifts")} />
      <Tabs
        activeKey={part === "attendance" ? part : "plan"}
        destroyOnHidden
        items={items}
        onChange={(key) => void navigate(`/shifts/${key}`)}
      />
    </div>
  );
}
