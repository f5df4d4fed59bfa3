// The page `#/sales`: orders, products and, for supervisors, the segments of customers.

import type { ReactElement } from "react";
import { useNavigate } from "react-router";

import { usePathParts } from "../address";
import { useDesk, useText } from "../context";
import { Head } from "../parts";
import { roleIn } from "../rights";
import { TabBar } from "../tab-bar";
import { Orders } from "./orders";
import { Products } from "./products";
import { Segments } from "./segments";

export default function SalesPage(): ReactElement {
  const { t } = useText();
  const navigate = useNavigate();
  const [part] = usePathParts();
  const isSupervisor = roleIn(useDesk().person, "campaigns") !== "agent";
  const tabs = [
    { value: "orders", label: t("salesOrders"), content: <Orders mayImport={isSupervisor} /> },
    { value: "products", label: t("salesProducts"), content: <Products mayEdit={isSupervisor} /> },
    ...(isSupervisor ? [{ value: "segments", label: t("salesSegments"), content: <Segments /> }] : []),
  ];
  const shown = tabs.find(({ value }) => value === part) ?? tabs[0];
  return (
    <>
      <Head title={t("salesTitle")} />
      <TabBar
        label={t("salesTitle")}
        tabs={tabs}
        value={shown?.value}
        onChange={(tab) => void navigate(`/sales/${tab}`)}
      />
      {shown?.content}
    </>
  );
}
