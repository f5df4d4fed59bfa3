// What refers to an object.

import type { ReactElement } from "react";
import { linkTo } from "../address";
import { useText } from "../context";
import { Hint, Sheet } from "../parts";
import { useRead } from "../read";
import { storedKind, useCatalog, WHOLE } from "./objects";
import { word } from "./words";

export function Uses({ kind, id }: { kind: string; id: string }): ReactElement {
  const { t, language } = useText();
  const catalog = useCatalog();
  const { answer, error } = useRead("GET /configuration/objects/{kind}/{id}/uses", {
    path: { kind: storedKind(kind), id },
  });
  const groups = new Map<string, Map<string, string>>();
  for (const use of answer?.items ?? []) {
    const group = word(language, `section:${catalog.formKind(use.kind, use.id)}`);
    const elsewhere: Record<string, string> = {
      campaign: linkTo.campaign(use.id),
      inbox_rule: `#/admin/inbox?rule=${use.id}`,
    };
    const name = use.id === WHOLE ? group : (use.kind in elsewhere && use.name) || catalog.title(use.kind, use.id);
    groups.set(
      group,
      (groups.get(group) ?? new Map()).set(elsewhere[use.kind] ?? catalog.link(use.kind, use.id), name),
    );
  }
  return (
    <Sheet title={t("adminUses")} data-testid="uses">
      {(error || answer?.items.length === 0) && <Hint>{error ?? t("adminUnused")}</Hint>}
      {[...groups].map(([group, links]) => (
        <div key={group} className="admin-uses">
          <div className="soft small">{group}</div>
          <div className="row">
            {[...links].map(([link, name]) => (
              <a key={link} href={link}>
                {name}
              </a>
            ))}
          </div>
        </div>
      ))}
    </Sheet>
  );
}
