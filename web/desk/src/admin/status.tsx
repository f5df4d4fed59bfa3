// The status of trunks and channels in their lists.

import { createContext, type ReactNode, useContext } from "react";

import { type Channel, ChannelStatus, STATUS_POLL, Stale, type Trunk, TrunkStatus } from "../lines/status";
import { useRead } from "../read";

const StatusList = createContext<(Trunk | Channel)[] | undefined>(undefined);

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
  const { answer, error } = useRead(section === "trunk" ? "GET /trunks" : "GET /channels", {}, STATUS_POLL);
  return (
    <StatusList value={answer?.items}>
      {error && <Stale />}
      {children}
    </StatusList>
  );
}

export function EntryStatus({ id }: { id: string }): ReactNode {
  const found = useContext(StatusList)?.find((one) => ("id" in one ? one.id : one.name) === id);
  if (!found) return null;
  return "id" in found ? <ChannelStatus channel={found} /> : <TrunkStatus trunk={found} />;
}
