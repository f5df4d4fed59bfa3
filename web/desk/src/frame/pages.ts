// The pages, in groups by what a person does: a new page is one line here.
//
// Refuses to say who may do what on a page: the server does.

import { lazy, type ComponentType } from "react";

import type { Person } from "../api";
import { Count } from "../inbox/count";
import { MessageCount } from "../messages/count";
import { type Area, isAtLeast } from "../rights";
import type { Key } from "../text";
import type { IconName } from "./icons";

export interface PageEntry {
  path: IconName;
  title: Key;
  /** Who sees it: that role and those above. */
  least: Person["role"];
  area: Area;
  Shows: ComponentType;
  /** How much waits there, beside its name. */
  Count?: ComponentType;
}

/** Behind one's name, not in the navigation. */
export const OWN: PageEntry = { path: "person", title: "settings", least: "handler", area: "system", Shows: lazy(() => import("../me/page")) };

/** It has a menu of its own: admin/contents.ts. */
export const ADMIN: PageEntry = { path: "admin", title: "adminArea", least: "administrator", area: "system", Shows: lazy(() => import("../admin/page")) };

/** The address in the Admin area for a bookmark from an earlier release. */
export function movedTo(path: string): string | undefined {
  const [page = "", part = ""] = path.split("/");
  if (page === "configuration") return `/admin/${part}`;
  if (page === "flows") return `/admin/flow/${part}`;
  return ["accounts", "fraud", "webhooks", "api-keys", "audit-log", "jobs"].includes(page) ? `/admin/${page}` : undefined;
}

// A page is loaded when somebody opens it.
export const GROUPS: { title: Key; pages: PageEntry[] }[] = [
  {
    title: "groupServe",
    pages: [
      { path: "desk", title: "pages", least: "agent", area: "phone", Shows: lazy(() => import("../agent/page")) },
      { path: "inbox", title: "inbox", least: "agent", area: "conversations", Shows: lazy(() => import("../inbox/page")), Count },
      { path: "orders", title: "orders", least: "handler", area: "work-orders", Shows: lazy(() => import("../orders/page")) },
      { path: "sales", title: "salesTitle", least: "agent", area: "campaigns", Shows: lazy(() => import("../sales/page")) },
      { path: "messages", title: "messages", least: "agent", area: "calls", Shows: lazy(() => import("../messages/page")), Count: MessageCount },
      { path: "customers", title: "customers", least: "agent", area: "customers", Shows: lazy(() => import("../customers/page")) },
      { path: "calls", title: "calls", least: "agent", area: "calls", Shows: lazy(() => import("../calls/page")) },
    ],
  },
  {
    title: "groupLead",
    pages: [
      { path: "floor", title: "overview", least: "supervisor", area: "phone", Shows: lazy(() => import("../supervisor/page")) },
      { path: "campaigns", title: "planCampaigns", least: "supervisor", area: "campaigns", Shows: lazy(() => import("../campaigns/planner/page")) },
      { path: "reports", title: "reports", least: "supervisor", area: "reports", Shows: lazy(() => import("../reports/page")) },
    ],
  },
  {
    title: "groupKnow",
    pages: [
      { path: "knowledge", title: "knowledge", least: "handler", area: "knowledge", Shows: lazy(() => import("../knowledge/page")) },
      { path: "learning", title: "learning", least: "handler", area: "training", Shows: lazy(() => import("../learning/page")) },
    ],
  },
  {
    title: "groupTeam",
    pages: [
      { path: "quality", title: "qaTitle", least: "handler", area: "quality", Shows: lazy(() => import("../quality/page")) },
      { path: "shifts", title: "shifts", least: "handler", area: "workforce", Shows: lazy(() => import("../workforce/page")) },
    ],
  },
  {
    title: "groupRun",
    pages: [
      { path: "lines", title: "lines", least: "supervisor", area: "system", Shows: lazy(() => import("../lines/page")) },
      { path: "cluster", title: "nodes", least: "supervisor", area: "system", Shows: lazy(() => import("../cluster/page")) },
    ],
  },
];

/** What this person sees. A module has the name of its page. */
export function pagesOf(person: Person, hiddenModules: string[]): typeof GROUPS {
  const seen = GROUPS.map(({ title, pages }) => ({ title, pages: pages.filter(({ path, least, area }) => !hiddenModules.includes(path) && isAtLeast(person, least, area)) }));
  return seen.filter(({ pages }) => pages.length > 0);
}
