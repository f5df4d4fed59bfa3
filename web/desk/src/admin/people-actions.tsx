// What can be done with several people at once.

import { Button, Dropdown } from "antd";
import type { ReactElement } from "react";

import { useText } from "../context";
import { Mark } from "../parts";
import type { Key } from "../text";
import { removing, setting } from "./changes";
import type { Choice } from "./entries";
import { InviteButton } from "./invitations";
import { useCatalog } from "./objects";
import { useSave } from "./save";
import type { Entry } from "./types";
import { listIn } from "./values";
import { word } from "./words";

export function PersonState({ person, hasPassword }: { person: Entry; hasPassword: boolean }): ReactElement {
  const { t } = useText();
  if (person["suspended"]) return <Mark>{t("accountSuspended")}</Mark>;
  return hasPassword || person["identity"] ? (
    <Mark tone="free">{t("active")}</Mark>
  ) : (
    <Mark tone="held">{t("adminNoPassword")}</Mark>
  );
}

export function PeopleActions({ ids }: { ids: string[] }): ReactElement {
  const { t, language } = useText();
  const catalog = useCatalog();
  const { save, isSaving } = useSave();
  const name =
    ids.length > 3
      ? t("adminPeopleCount", { count: ids.length })
      : ids.map((id) => catalog.title("agent", id)).join(", ");
  const set = (keys: (person: Entry) => Entry): Promise<boolean> =>
    save((now) => ({ changes: ids.map((id) => setting(now, "agent", id, keys(now.value("agent", id) ?? {}))) }));
  const leave = (): Promise<boolean> =>
    save((now) => ({ changes: ids.flatMap((id) => removing(now, "agent", id).changes) }), {
      question: [t("adminLeaveAsk", { name }), t("adminLeave")],
    });
  function menu(title: Key, choices: Choice[], keys: (value: string, person: Entry) => Entry): ReactElement {
    const items = choices.map(({ value, label }) => ({
      key: `=${value}`,
      label,
      onClick: () => set((person) => keys(value, person)),
    }));
    return (
      <Dropdown
        trigger={["click"]}
        disabled={isSaving || items.length === 0}
        menu={{ items, style: { maxHeight: 400, overflow: "auto" } }}
      >
        <Button>{t(title)}</Button>
      </Dropdown>
    );
  }
  const otherQueues = (queue: string, person: Entry): string[] =>
    listIn(person, "queues").filter((one) => one !== queue);
  const presets = ["handler", "agent", "supervisor", "administrator"].map((role) => ({
    value: `=${role}`,
    label: word(language, `=${role}`),
  }));
  const areSuspended = ids.every((id) => catalog.value("agent", id)?.["suspended"]);
  return (
    <>
      <b>{t("adminSelected", { count: ids.length })}</b>
      <InviteButton ids={ids} />
      {menu("adminJoinQueue", catalog.options("queue"), (queue, person) => ({
        queues: [...otherQueues(queue, person), queue],
      }))}
      {menu("adminLeaveQueue", catalog.options("queue"), (queue, person) => ({ queues: otherQueues(queue, person) }))}
      {menu("adminSetTeam", [...catalog.options("team"), { value: "", label: t("adminNoTeam") }], (team) => ({
        team: team || null,
      }))}
      {menu("adminSetRole", [...presets, ...catalog.options("custom_role")], (role) =>
        role[0] === "=" ? { role: role.slice(1) } : { custom_role: role },
      )}
      <Button disabled={isSaving} onClick={() => set(() => ({ suspended: areSuspended ? null : true }))}>
        {t(areSuspended ? "adminReactivate" : "adminSuspend")}
      </Button>
      <Button danger disabled={isSaving} onClick={leave}>
        {t("adminLeave")}
      </Button>
    </>
  );
}
