// The day by the records, hour by hour, asked again and again while somebody looks.

import { useEffect, useState } from "react";

import { useDesk } from "../context";
import type { Page, QueueReport } from "../records";
import { periodOf } from "../reports/figures";

const EVERY_MS = 15_000;

/** What each queue did in each hour of today; nothing until it is known. */
export function useToday(): QueueReport[] | undefined {
  const { api } = useDesk();
  const [hours, setHours] = useState<QueueReport[]>();
  useEffect(() => {
    async function ask() {
      const { from, to } = periodOf("today");
      const zone = encodeURIComponent(Intl.DateTimeFormat().resolvedOptions().timeZone);
      const path = `/api/v1/reports/queues?from=${from}&to=${to}&grain=hour&zone=${zone}`;
      setHours((await api.ask<Page<QueueReport>>(path)).items);
    }
    const quietly = () => void ask().catch(() => undefined); // Asked again soon.
    quietly();
    const timer = setInterval(quietly, EVERY_MS);
    return () => clearInterval(timer);
  }, [api]);
  return hours;
}
