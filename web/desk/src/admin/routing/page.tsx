// The routing test, in the centre's time zone and with its numbers to choose from.

import type { ReactNode } from "react";

import { useText } from "../../context";
import { RouteTest } from "../../lines/route-test";
import { Head, Sheet } from "../../parts";
import { useCatalog } from "../objects";

export default function RoutingPage(): ReactNode {
  const { t } = useText();
  const catalog = useCatalog();
  const zone: unknown = catalog.centre["time_zone"];
  return (
    <>
      <Head title={t("callPathTitle")} />
      <Sheet>
        <RouteTest
          link={(kind, id) => catalog.link(kind, id)}
          numbers={catalog.all("number").map(({ id }) => id)}
          zone={typeof zone === "string" ? zone : undefined}
        />
      </Sheet>
    </>
  );
}
