// The floor, with the names of people, queues and results that were removed, or that a custom role does not see live.

import type { Http } from "tandem-client";

import { useDesk, useFloor } from "./context";
import { useShown } from "./desk";
import { useGet } from "./query";
import { isAtLeast } from "./rights";

export interface NamedFloor {
  agents: Record<string, { id: string; name: string; role?: string }>;
  queues: Record<string, { id: string; name: string; dispositions: Record<string, string> }>;
}

export function useNamedFloor(): NamedFloor {
  const { person, directory } = useDesk();
  const { former } = useShown(directory.house);
  const floor = useFloor();
  const isCustom = Boolean(person.areas);
  const reads = isCustom && isAtLeast(person, "supervisor", "reports");
  const reviews = isCustom && isAtLeast(person, "supervisor", "quality");
  const names = useGet<Http.ReportChoices>(reads ? "/api/v1/reports/choices" : undefined).answer?.names;
  const staff = useGet<Http.QualityChoices>(reviews ? "/api/v1/quality/choices" : undefined).answer?.staff;
  const people = staff?.people ?? Object.entries(names?.["agent"] ?? {}).map(([id, name]) => ({ id, name }));
  const queues = Object.entries({ ...former?.queues, ...(staff?.queues ?? names?.["queue"]) });
  const left = Object.entries(former?.people ?? {}).map(([id, name]) => ({ id, name }));
  const dispositions = names?.["result"] ?? {};
  return {
    agents: { ...Object.fromEntries([...left, ...people].map((one) => [one.id, one])), ...floor.agents },
    queues: { ...Object.fromEntries(queues.map(([id, name]) => [id, { id, name, dispositions }])), ...floor.queues },
  };
}
