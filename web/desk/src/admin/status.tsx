// The status of trunks and channels in their lists.

import { createContext, type ReactNode, useContext } from "react";

import { type List, useList } from "../lines/list";
import { type Channel, ChannelStatus, Stale, type Trunk, TrunkStatus } from "../lines/status";

const StatusList = createContext<List<Trunk | Channel> | undefined>(undefined);

export const hasStatus = (section: string): boolean => section === "trunk" || section === "channel";

/** Fetches the statuses of a section once for all its entries. */
export function Statuses({ section, children }: { section: string; children: ReactNode }): ReactNode {
  return hasStatus(section) ? (
    <Fetched key={section} section={section}>
      {children}
    </Fetched>
  ) : (
    children
  );
}

function Fetched({ section, children }: { section: string; children: ReactNode }): ReactNode {
  const list = useList<Trunk | Channel>(`/api/v1/${section}s`);
  return (
    <StatusList value={list}>
      {list.isStale && <Stale />}
      {children}
    </StatusList>
  );
}

export function EntryStatus({ id }: { id: string }): ReactNode {
  const list = useContext(StatusList);
  const found = list?.items?.find((one) => ("id" in one ? one.id : one.name) === id);
  if (!list || !found) return null;
  return "id" in found ? (
    <ChannelStatus channel={found} refresh={list.refresh} />
  ) : (
    <TrunkStatus trunk={found} refresh={list.refresh} />
  );
}
