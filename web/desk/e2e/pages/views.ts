// Every page and form of the desk, and how to open it. A new page or form gets a line here.

import { PAGES } from "../../src/admin/contents";
import { COLUMNS } from "../../src/admin/layout";
import type { Label, Step, View } from "./reader";

/** One view for each ending of the address. */
function each(start: string, endings: string[], more: Partial<View> = {}): View[] {
  return endings.map((ending) => ({ at: start + ending, ...more }));
}

function clicking(at: string, ...steps: Step[]): View {
  return { at, steps };
}

function click(selector: string): Step {
  return ({ page }) => page.locator(selector).first().click();
}

/** An action of the order, which is a button or in the menu beside the buttons. */
function orderAction(label: Label): View {
  const openMenu: Step = async (reader) =>
    (await reader.control(label).count()) || reader.control("orderMoreVerbs").click();
  return clicking("orders/:order", openMenu, label);
}

/** Opens the folded groups of a form. */
const unfold: Step = ({ page }) =>
  page.locator("main details").evaluateAll((all) => {
    for (const details of all) details.setAttribute("open", "");
  });

const previewList: Step = async ({ page }) => {
  const buffer = Buffer.from("name,phone,Last order\nAnn Lee,+12125550124,Kettle\nCy Dunn,call me,Lamp\n");
  await page.locator("input[type=file]").setInputFiles({ name: "spring.csv", mimeType: "text/csv", buffer });
  await page.getByTestId("counts").waitFor();
};

const SECTIONS = Object.keys(COLUMNS);
const OTHER_ADMIN_PAGES = PAGES.filter((page) => ![...SECTIONS, "lines", "cluster", "flow"].includes(page));

/** The help of some fields lists them. */
const TEMPLATE_VARIABLES = ["{name}", "{agent}", "{number}", "{answer}", "{due}", "{id}"];
const BOT_VARIABLES = ["{order}", "{amount}", "{order_number}", "{order_due}"];
const CALL_VALUES = ["{number}", "{id}", "{name}", "{called}", "{queue}", "{direction}", "{agent}", "{variables.NAME}"];

export const FRAME_VIEWS: View[] = [
  { at: "person", name: "status", steps: [click("[data-testid=state]")], within: "[data-testid=phone-bar]" },
  clicking("person", "dial"),
  { at: "person", name: "account", steps: [click("[data-testid=person]")] },
  clicking("person", click("[data-testid=person]"), "keyboardShortcuts"),
  clicking(
    "person",
    "searchEverything",
    ({ page }) => page.getByRole("dialog").locator("input").fill("parcel"),
    ({ page }) => page.getByRole("option").first().waitFor(),
  ),
];

/** While the reader talks to a caller. */
export const CALL_VIEWS: View[] = [
  { at: "desk", name: "talking" },
  clicking("desk", "keypad"),
  clicking("desk", "transferOrConsult"),
  { at: "desk", name: "headset", steps: [click("[data-testid=phone]")] },
  clicking("desk", "orderNewKeys"),
  clicking("person", "callNotes"),
  clicking("person", "factorSetUp"),
];

/** By the page's path in src/frame/pages.ts. The page itself is visited without a line. */
export const VIEWS: Record<string, View[]> = {
  desk: [],
  inbox: [
    ...each("inbox/", ["new", ":conversation"]),
    clicking("inbox", "inboxOptions", "inboxOwnResponses"),
    clicking("inbox", "orderFilters", "inboxSelect"),
    ...(["inboxMove", "inboxSnooze", "inboxMerge", "inboxDelete"] as const).map((action) =>
      clicking("inbox/:conversation", "next", action),
    ),
    // A laptop shows the details anyway, and hides their button.
    clicking(
      "inbox/:conversation",
      ({ page }) => page.locator("button.inbox-who[aria-expanded]").dispatchEvent("click"),
      "inboxIdentify",
    ),
    clicking("inbox/:conversation", "orderNewKeys", ({ page }) => page.locator(".order-send").waitFor()),
  ],
  orders: [
    ...each("orders", ["?tray=all&created=dates", "/new", "/files", "/:order"]),
    clicking("orders?tray=all", "views", "orderViewSave"),
    {
      at: "orders?tray=open&type=complaint",
      name: "bulk action",
      steps: [click("tbody input[type=checkbox]"), click("[data-testid=bulk] button")],
    },
    ...([["Edit", "修改"], ["Reject", "不予受理"], ["Merge", "合并"], "orderDelete"] as const).map(orderAction),
  ],
  sales: each("sales/", ["products", "segments"]),
  messages: each("messages", ["?tab=callbacks"]),
  customers: [
    ...each("customers", ["?dialog=new", "?dialog=import", "/:customer", "/number/5550199"]),
    ...each("customers/:customer?dialog=", ["edit", "merge", "merge&duplicate=:duplicate", "hold", "erase"]),
  ],
  calls: each("calls/", [":call"]),
  knowledge: [
    ...each("knowledge/", [":article", ":article?view=history", ":article/edit", "new", "phrasings", "figures"]),
    clicking("knowledge/:article", "next", "knowMove"),
    clicking("knowledge/feedback", "knowSuggest"),
    clicking("knowledge/libraries", "knowNewLibrary"),
  ],
  learning: [
    ...each("learning/", [
      "banks/:bank",
      "exams/:exam",
      "exams/new",
      "courses/new",
      "plans/new",
      "marking",
      "trainees",
    ]),
    clicking("learning/banks/:bank", "learnQuestionNew"),
    clicking("learning", "learnStart", "learnYes", ({ page }) => page.waitForURL(/sitting/)),
  ],
  quality: [
    ...each("quality/", ["findings", "review/1"]),
    clicking("quality/setup", "qaCardAdd", "addRule", "qaSamplingAdd"),
  ],
  shifts: [{ at: "shifts/attendance" }, clicking("shifts", click(".shift-cell button"))],
  floor: each("floor/", ["wall"]),
  campaigns: [
    ...each("campaigns/", ["new", "do-not-call", "callbacks", ":campaign"]),
    ...each(
      "campaigns/:campaign/",
      ["lists", "leads?list=:list", "settings", "settings?part=rules", "settings?part=retries", "questions"],
      {
        allowed: TEMPLATE_VARIABLES,
      },
    ),
    { at: "campaigns/:campaign/lists?dialog=upload", name: "preview", steps: [previewList] },
    clicking("campaigns/:campaign/lists", "sourceAdd"),
  ],
  reports: [
    ...each("reports/", [
      "queues",
      "agents",
      "numbers",
      "channels",
      "orders",
      "staffing",
      "audio",
      "dashboard",
      "appraisal",
      "trends",
      "bot",
    ]),
    clicking("reports/builder", "rbSave"),
  ],
  admin: [
    ...each("admin/", ["telephony", "queue", "agent", "queue/orders", ...OTHER_ADMIN_PAGES]),
    ...SECTIONS.map((section) => ({
      at: `admin/${section}/new`,
      steps: [unfold],
      allowed: section === "call_page" ? CALL_VALUES : TEMPLATE_VARIABLES,
    })),
    clicking("admin/inbox", "addRule", "levelAdd"),
    ...each("admin/bot/bot?view=", ["new", "settings"]),
    // A saved dialogue has the same name as a type of order.
    { at: "admin/bot/bot?view=dialogues", allowed: ["Refund"] },
    {
      at: "admin/bot/bot?task=refund",
      steps: [click(".bot-slot summary")],
      allowed: BOT_VARIABLES,
    },
    clicking("admin/history", "compare"),
    { at: "admin/flow", allowed: BOT_VARIABLES },
    ...each("admin/flow/", ["tour?step=record", "message?step=pick_up", "message?view=text"]),
  ],
  lines: [],
  cluster: [],
  person: [],
};
