// The tabs of a page, each a link to its own address.

import { Spin } from "antd";
import type { ReactElement, ReactNode } from "react";

import { useText } from "../../context";
import { Guarded } from "../../frame/guarded";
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
      <nav className="plan-tabs" aria-label={t("planCampaigns")}>
        {Object.entries(tabs).map(([tab, label]) => (
          <a key={tab} href={tab ? `${base}/${tab}` : base} aria-current={tab === shown ? "page" : undefined}>
            {t(label)}
          </a>
        ))}
      </nav>
      <Guarded key={shown} fallback={<Spin />}>
        {children}
      </Guarded>
    </>
  );
}
