// The pages, in groups by what a person does: a new page is one line here.
//
// Refuses to say who may do what on a page: the server does.

import { lazy, type ComponentType } from "react";

import type { Person } from "../api";
import { Count } from "../inbox/count";
import type { Key } from "../text";
import type { IconName } from "./icons";

export interface PageEntry {
  path: IconName;
  title: Key;
  /** Who sees it: that role and those above. */
  least: Person["role"];
  Shows: ComponentType;
  /** How much waits there, beside its name. */
  Count?: ComponentType;
}

/** Behind one's name, not in the navigation. */
export const OWN: PageEntry = { path: "person", title: "settings", least: "handler", Shows: lazy(() => import("../me/page")) };

// A page is loaded when somebody opens it.
export const GROUPS: { title: Key; pages: PageEntry[] }[] = [
  {
    title: "groupServe",
    pages: [
      { path: "desk", title: "pages", least: "agent", Shows: lazy(() => import("../agent/page")) },
      { path: "inbox", title: "inbox", least: "agent", Shows: lazy(() => import("../inbox/page")), Count },
      { path: "orders", title: "orders", least: "handler", Shows: lazy(() => import("../orders/page")) },
      { path: "sales", title: "salesTitle", least: "agent", Shows: lazy(() => import("../sales/page")) },
      { path: "messages", title: "messages", least: "agent", Shows: lazy(() => import("../messages/page")) },
      { path: "customers", title: "customers", least: "agent", Shows: lazy(() => import("../customers/page")) },
      { path: "calls", title: "calls", least: "agent", Shows: lazy(() => import("../calls/page")) },
    ],
  },
  {
    title: "groupKnow",
    pages: [
      { path: "knowledge", title: "knowledge", least: "handler", Shows: lazy(() => import("../knowledge/page")) },
      { path: "learning", title: "learning", least: "handler", Shows: lazy(() => import("../learning/page")) },
    ],
  },
  {
    title: "groupLead",
    pages: [
      { path: "floor", title: "overview", least: "supervisor", Shows: lazy(() => import("../supervisor/page")) },
      { path: "campaigns", title: "planCampaigns", least: "supervisor", Shows: lazy(() => import("../campaigns/planner/page")) },
      { path: "reports", title: "reports", least: "supervisor", Shows: lazy(() => import("../reports/page")) },
    ],
  },
  {
    title: "groupSetUp",
    pages: [
      { path: "configuration", title: "configuration", least: "administrator", Shows: lazy(() => import("../admin/page")) },
      { path: "flows", title: "flows", least: "administrator", Shows: lazy(() => import("../designer/page")) },
    ],
  },
  {
    title: "groupRun",
    pages: [
      { path: "lines", title: "lines", least: "supervisor", Shows: lazy(() => import("../lines/page")) },
      { path: "cluster", title: "nodes", least: "supervisor", Shows: lazy(() => import("../cluster/page")) },
      { path: "jobs", title: "jobs", least: "administrator", Shows: lazy(() => import("../jobs/page")) },
    ],
  },
];

const ROLES: Person["role"][] = ["service", "handler", "agent", "supervisor", "administrator"];

/** What this person sees. */
export function pagesOf(person: Person): typeof GROUPS {
  const role = ROLES.indexOf(person.role);
  const seen = GROUPS.map(({ title, pages }) => ({ title, pages: pages.filter(({ least }) => ROLES.indexOf(least) <= role) }));
  return seen.filter(({ pages }) => pages.length > 0);
}
