// Who changed what in one object and its members. Each change can be undone by itself.

import { Button } from "antd";
import { type ReactElement, type ReactNode, useState } from "react";
import type { Http } from "tandem-client";
import { useText } from "../context";
import { isSame } from "../merge";
import { Hint, Sheet, When } from "../parts";
import { useRead } from "../read";
import type { Call } from "../routes";
import { botStep } from "./bot/model";
import { botChanges } from "./bot/names";
import { editing, MEMBERS, type Plan, undoingFlow } from "./changes";
import { changeLine, describe } from "./describe";
import { type Catalog, formValue, storedKind, useCatalog } from "./objects";
import { useSave } from "./save";
import type { Entry, FlowFile } from "./types";
import { changedKeys } from "./values";
import { wordOf } from "./words";

const [FIRST_PAGE, PAGE_MAX] = [5, 999];

export function ObjectHistory({ kind, id }: { kind: string; id: string }): ReactElement {
  const { t, language } = useText();
  const catalog = useCatalog();
  const { save, isSaving } = useSave();
  const [count, setCount] = useState(FIRST_PAGE);
  const input = { path: { kind: storedKind(kind), id }, query: { limit: count + 1 } };
  const { answer, error } = useRead("GET /configuration/objects/{kind}/{id}/saves", input, { keepsPrevious: true });
  const saves = answer?.items ?? [];
  const members = MEMBERS[kind];
  const idsOf = (uses: Http.ObjectUse[]): string[] => uses.flatMap((use) => (use.key === members?.key ? use.id : []));
  // Old secrets are never sent to the page, so undo leaves them alone.
  const read = (object: Http.ObjectView): Entry | undefined => formValue(kind, { ...object, secrets: [] });

  function ownLines(object: Http.ObjectView, previous: Http.ObjectView | undefined): string[] {
    if (!previous) return [t("adminCreated")];
    if (object.version === previous.version) return [];
    if (object.archived !== previous.archived) return [t(object.archived ? "removed" : "adminRestored")];
    const [before, after] = [read(previous), read(object)];
    if (kind === "flow" || !before || !after) {
      const [old = {}, now = {}] = [previous, object].map(({ flow }) => (flow ?? {}) as FlowFile);
      if (botStep(now)) return [botChanges(language, old, now)];
      return [t("adminStepsChanged", { steps: changedKeys(old.steps ?? {}, now.steps ?? {}).join(", ") || "—" })];
    }
    const keys = changedKeys(before, after);
    return keys.length > 0
      ? keys.map((key) => changeLine(language, catalog, kind, key, before, after))
      : [t("adminSecretChanged")];
  }
  function memberLines(text: "adminJoined" | "adminLeft", uses: Http.ObjectUse[]): string[] {
    const names = members && describe(language, catalog, kind, members.field, { [members.field]: idsOf(uses) });
    return names ? [t(text, { what: wordOf(language, kind, members.field), names })] : [];
  }
  function undoOf({ revision, object, joined, left }: Http.ObjectSave, previous: Http.ObjectView): ReactNode {
    const withIds = (entry: Entry | undefined, uses: Http.ObjectUse[]): Entry | undefined =>
      entry && members ? { ...entry, [members.field]: idsOf(uses) } : entry;
    const [before, after] = [withIds(read(previous), left), withIds(read(object), joined)];
    if (!before || !after || isSame(before, after) || object.archived !== previous.archived) return null;
    const plan = async (now: Catalog, call: Call): Promise<Plan> => {
      if (kind === "flow") return undoingFlow(now, object, previous);
      const undone = editing(now, kind, id, after, before);
      // Whoever came from another team or calendar returns there.
      for (const { value, ...path } of undone.changes) {
        if (path.kind !== members?.kind || value?.[members.key] !== null) continue;
        const query = { after: revision, limit: 1 };
        const { items } = await call("GET /configuration/objects/{kind}/{id}/versions", { path, query });
        const former = items[0]?.value[members.key];
        if (former && now.value(kind, String(former))) value[members.key] = former;
      }
      return undone;
    };
    return (
      <Button size="small" disabled={isSaving} onClick={() => save(plan)}>
        {t("undo")}
      </Button>
    );
  }
  return (
    <Sheet title={t("adminHistory")} data-testid="history">
      {(error || answer?.items.length === 0) && <Hint>{error ?? t("adminNoHistory")}</Hint>}
      {saves.slice(0, count).map((one, at) => {
        const previous = saves[at + 1]?.object;
        const moves = [...memberLines("adminJoined", one.joined), ...memberLines("adminLeft", one.left)];
        return (
          <div key={one.revision} className="admin-version">
            <div className="row">
              <span className="soft small">
                <When at={one.at} /> · {catalog.title("agent", one.by)}
              </span>
              {previous && undoOf(one, previous)}
            </div>
            {[...ownLines(one.object, previous), ...moves].join("\n")}
          </div>
        );
      })}
      {saves.length > count && count < PAGE_MAX && (
        <Button type="text" onClick={() => setCount(Math.min(count * 5, PAGE_MAX))}>
          {t("showMore")}
        </Button>
      )}
    </Sheet>
  );
}
