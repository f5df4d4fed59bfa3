// The page `#/sales`: orders, products and, for supervisors, the segments of customers.

import { Tabs } from "antd";
import type { ReactElement } from "react";
import { useNavigate } from "react-router";

import { usePathParts } from "../address";
import { useDesk, useText } from "../context";
import { Head } from "../parts";
import { roleIn } from "../rights";
import { Orders } from "./orders";
import { Products } from "./products";
import { Segments } from "./segments";

export default function SalesPage(): ReactElement {
  const { t } = useText();
  const navigate = useNavigate();
  const [part] = usePathParts();
  const isSupervisor = roleIn(useDesk().person, "campaigns") !== "agent";
  const items = [
    { key: "orders", label: t("salesOrders"), children: <Orders mayImport={isSupervisor} /> },
    { key: "products", label: t("salesProducts"), children: <Products mayEdit={isSupervisor} /> },
    ...(isSupervisor ? [{ key: "segments", label: t("salesSegments"), children: <Segments /> }] : []),
  ];
  const shown = items.find(({ key }) => key === part)?.key ?? "orders";
  return (
    <>
      <Head title={t("salesTitle")} />
      <Tabs activeKey={shown} destroyOnHidden items={items} onChange={(key) => void navigate(`/sales/${key}`)} />
    </>
  );
}
