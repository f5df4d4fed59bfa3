// What rules and service levels can name.

import type { Http } from "tandem-client";

import { useDesk } from "../../context";
import { useShown } from "../../desk";
import { options } from "../labels";
import type { Option } from "./fields";

export type Choices = Record<"channel" | "queue" | "label" | "calendar" | "language" | "person", Option[]>;

export function useChoices(setup: Http.InboxSetup, labels: string[]): Choices {
  const { team } = useShown(useDesk().directory.house);
  return {
    channel: setup.channels.map(({ id, name }) => ({ value: id, label: name || id })),
    queue: Object.entries(setup.queues).map(([value, label]) => ({ value, label })),
    label: options(labels),
    calendar: options(setup.calendars),
    language: [
      { value: "en", label: "English" },
      { value: "zh", label: "中文" },
    ],
    person: team.map(({ agent, name }) => ({ value: agent, label: name })),
  };
}
