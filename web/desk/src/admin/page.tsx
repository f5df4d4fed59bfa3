// The Admin area: `#/admin/queue` lists the queues, `#/admin/queue/sales` edits one, and `#/admin/queue/new` adds one.

import "./admin.css";
import "./area.css";
import "./texts";

import { Alert, Spin } from "antd";
import { type ComponentType, lazy, type ReactElement, useEffect, useMemo } from "react";
import { usePathParts } from "../address";
import { Guarded } from "../frame/guarded";
import { useRead } from "../read";
import { CONTENTS, PAGES } from "./contents";
import { Choices, type Schema } from "./field";
import { ListPage } from "./list-page";
import { ObjectPage } from "./object-page";
import { Catalog, CatalogContext, LISTS, SINGLES, WHOLE } from "./objects";
import { GroupPage, Overview } from "./overview";
import { SchemaContext } from "./schema";
import { Sounds } from "./sounds";

/** These need no objects, so they also open while the cluster has no leader. */
const INDEPENDENT = new Map<string, ComponentType>([
  ["accounts", lazy(() => import("../sign-in/page"))],
  ["api-keys", lazy(() => import("../access/keys"))],
  ["audit-log", lazy(() => import("../access/audit-log"))],
  ["cluster", lazy(() => import("../cluster/page"))],
  ["fraud", lazy(() => import("../fraud/page"))],
  ["inbox", lazy(() => import("../inbox/settings/page"))],
  ["jobs", lazy(() => import("../jobs/page"))],
  ["lines", lazy(() => import("../lines/page"))],
  ["webhooks", lazy(() => import("../webhooks/page"))],
]);

const OWN = new Map<string, ComponentType>([
  ["archive", lazy(() => import("./archive"))],
  ["backups", lazy(() => import("./backups/page"))],
  ["bot", lazy(() => import("./bot/page"))],
  ["customer-fields", lazy(() => import("./customer-fields/page"))],
  ["flow", lazy(() => import("../designer/page"))],
  ["history", lazy(() => import("./revisions"))],
  ["https", lazy(() => import("./https/page"))],
  ["routing", lazy(() => import("./routing/page"))],
  ["sounds", Sounds],
  ["text", lazy(() => import("./text-page"))],
  ["welcome", lazy(() => import("./welcome"))],
]);

function content(page: string, id: string | undefined, isNew: boolean): ReactElement {
  const Own = OWN.get(page);
  if (Own) return <Own />;
  if (!PAGES.includes(page)) return <Overview />;
  if (SINGLES.includes(page)) return <ObjectPage kind={page} id={WHOLE} />;
  return id === undefined || (id === WHOLE && LISTS.includes(page)) ? (
    <ListPage kind={page} />
  ) : (
    <ObjectPage key={`${id} ${isNew}`} kind={page} id={isNew ? undefined : id} />
  );
}

export default function AdminPage(): ReactElement {
  const [page = "", id, edit] = usePathParts();
  const objects = useRead("GET /configuration/objects", {});
  // The schema is large, and changes only with the program.
  const schema = useRead("GET /configuration/schema", {}, { isFrozen: true });
  const catalog = useMemo(() => objects.answer && new Catalog(objects.answer.kinds), [objects.answer]);
  // biome-ignore lint/correctness/useExhaustiveDependencies: each page starts at its top.
  useEffect(() => void scrollTo(0, 0), [page, id]);

  const Independent = INDEPENDENT.get(page);
  if (Independent)
    return (
      <Guarded key={page} fallback={<Spin />}>
        <Independent />
      </Guarded>
    );
  const group = CONTENTS.find(({ path }) => path === page);
  if (group) return <GroupPage group={group} />;
  const error = objects.error ?? schema.error;
  if (!catalog || !schema.answer) return error ? <Alert type="error" showIcon title={error} /> : <Spin />;
  return (
    <CatalogContext value={catalog}>
      <SchemaContext value={schema.answer as Schema}>
        <Choices value={catalog.choices}>
          {error && <Alert type="warning" showIcon title={error} />}
          <Guarded key={page} fallback={<Spin />}>
            {content(page, id, id === "new" && !edit)}
          </Guarded>
        </Choices>
      </SchemaContext>
    </CatalogContext>
  );
}
