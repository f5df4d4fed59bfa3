// The planner's tabs, each with its own address, and the content of the open one.

import { Spin } from "antd";
import type { ReactElement, ReactNode } from "react";

import { useText } from "../../context";
import { Guarded } from "../../frame/guarded";
import { TabBar } from "../../tab-bar";
import type { Key } from "../../text";

interface Props {
  base: string;
  /** By the last part of the address, which is empty for the first tab. */
  tabs: Record<string, Key>;
  shown: string;
  children: ReactNode;
}

export function Tabs({ base, tabs, shown, children }: Props): ReactElement {
  const { t } = useText();
  return (
    <>
      <TabBar
        label={t("planCampaigns")}
        tabs={Object.entries(tabs).map(([value, label]) => ({ value, label: t(label) }))}
        value={shown}
        onChange={(tab) => location.assign(tab ? `${base}/${tab}` : base)}
      />
      <Guarded key={shown} fallback={<Spin />}>
        {children}
      </Guarded>
    </>
  );
}
