// The floor, with the names of people, queues and results that were removed, or that a custom role does not see live.

import type { Http } from "tandem-client";

import { useDesk, useFloor } from "./context";
import { useShown } from "./desk";
import { useGet } from "./query";
import { isAtLeast } from "./rights";

export interface NamedFloor {
  flows: Record<string, string>;
  agents: Record<string, { id: string; name: string; role?: string }>;
  queues: Record<string, { id: string; name: string; dispositions: Record<string, string> }>;
}

/** With `everybody`, it also names the colleagues and queues outside the user's scope, which a transferred call may have. */
export function useNamedFloor({ everybody = false } = {}): NamedFloor {
  const { person, directory } = useDesk();
  const { former, team, numbers } = useShown(directory.house);
  const floor = useFloor();
  const isCustom = Boolean(person.areas);
  const reads = isCustom && isAtLeast(person, "supervisor", "reports");
  const reviews = isCustom && isAtLeast(person, "supervisor", "quality");
  const names = useGet<Http.ReportChoices>(reads ? "/api/v1/reports/choices" : undefined).answer?.names;
  const staff = useGet<Http.QualityChoices>(reviews ? "/api/v1/quality/choices" : undefined).answer?.staff;
  const people = staff?.people ?? Object.entries(names?.["agent"] ?? {}).map(([id, name]) => ({ id, name }));
  const colleagues = everybody ? team.map(({ agent, name }) => ({ id: agent, name })) : [];
  const dialled = numbers.flatMap(({ queue, name }) => (everybody && queue ? [[queue, name || queue] as const] : []));
  const queues = Object.entries({
    ...Object.fromEntries(dialled),
    ...former?.queues,
    ...(staff?.queues ?? names?.["queue"]),
  });
  const left = Object.entries(former?.people ?? {}).map(([id, name]) => ({ id, name }));
  const dispositions = names?.["result"] ?? {};
  return {
    flows: former?.flows ?? {},
    agents: { ...Object.fromEntries([...left, ...colleagues, ...people].map((one) => [one.id, one])), ...floor.agents },
    queues: { ...Object.fromEntries(queues.map(([id, name]) => [id, { id, name, dispositions }])), ...floor.queues },
  };
}
