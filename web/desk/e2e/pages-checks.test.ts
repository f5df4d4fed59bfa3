// Each check of pages/checks.ts finds its fault on a small page, and accepts what looks alike but is meant.

import type { Browser, Page } from "@playwright/test";

import { expect, test } from "./harness";
import { Checks, PHONE } from "./pages/checks";
import { browser, cleanUp, serious } from "./world";

const LONG = "A sentence that is much too long for its box";
const ONE_LINE = "width: 100px; white-space: nowrap; overflow: hidden";

let chromium: Browser;
let page: Page;
let checks: Checks;

test.beforeAll(async () => {
  chromium = await browser(0);
  page = await chromium.newPage({ viewport: PHONE });
  checks = new Checks(page, { ids: ["ana", "call-back"], english: ["Save", "Refund"], names: ["Sales (ana)"] });
});
test.afterAll(async () => {
  await chromium?.close();
  cleanUp();
});

function show(body: string, head = ""): Promise<void> {
  const start = `<!doctype html><html lang="en"><head><title>Fixture</title>${head}</head>`;
  return page.setContent(`${start}<body style="font: 14px/1.5 sans-serif"><main>${body}</main></body></html>`);
}

const FAULTS = [
  ["narrow field", "a field of 24 px", `<input aria-label="Number" style="width: 24px">`],
  ["narrow field", "half a phone number", `<input aria-label="Mobile" type="tel" style="width: 60px">`],
  ["narrow field", "a cut placeholder", `<input placeholder="${LONG}" style="width: 150px">`],
  ["narrow field", "a cut choice", `<select style="width: 40px"><option>Telephone</option></select>`],
  ["clipped text", "a cut line", `<div style="${ONE_LINE}">${LONG}</div>`],
  ["clipped text", "a hidden line", `<div style="width: 100px; height: 21px; overflow: hidden">${LONG}</div>`],
  ["clipped text", "a flex box", `<div style="${ONE_LINE}; display: flex; text-overflow: ellipsis">${LONG}</div>`],
  ["clipped text", "an ellipsis alone", `<div style="${ONE_LINE}; width: 14px; text-overflow: ellipsis">${LONG}</div>`],
  ["clipped text", "a narrow button", `<button style="width: 60px; white-space: nowrap">${LONG}</button>`],
  ["clipped text", "a bar off the screen", `<div style="position: fixed; left: 300px; width: 400px">${LONG}</div>`],
  ["overlapping text", "two lines", `<div>First</div><div style="margin-top: -18px">Second</div>`],
  [
    "overlapping text",
    "a close button",
    `${LONG}<button style="position: absolute; left: 40px"><svg width="14" height="14"/></button>`,
  ],
  ["sideways scroll", "a wide box", `<div style="width: 500px">Wide</div>`],
  ["raw error", "JSON", `<p>{"code":"invalid"}</p>`],
  ["raw error", "undefined", "<p>Called by undefined</p>"],
  ["raw error", "an object", "<p>[object Object]</p>"],
  ["raw error", "a placeholder", "<p>还有{count}个</p>"],
  ["raw error", "a label", `<button aria-label="Call undefined">Call</button>`],
  ["raw id", "a login", "<p>ana</p>"],
  ["raw id", "a login among names", "<p>Support · ana</p>"],
  ["raw id", "a login in Chinese", "<p>已分配给 ana。</p>"],
  ["raw id", "a code in a sentence", "<p>Ended as call-back today</p>"],
  ["English label", "a button", "<button>Save</button>"],
  ["English label", "a type of order", "<p>类型：Refund</p>"],
  ["broken figure", "a narrow column", `<div style="width: 40px; overflow-wrap: anywhere">12:34:56</div>`],
  ["early error", "an invalid field", `<input aria-label="Name" aria-invalid="true">`],
  ["early error", "an alert", `<div role="alert">A name is required</div>`],
] as const;

for (const [kind, name, body] of FAULTS) {
  test(`${kind}: ${name}`, async () => {
    await show(body);
    expect((await checks.layout()).map((finding) => finding.split(":")[0])).toEqual([kind]);
  });
}

const MEANT = [
  ["an ellipsis", `<div style="${ONE_LINE}; text-overflow: ellipsis"><b>${LONG}</b></div><span>Next</span>`],
  [
    "clamped lines",
    `<div style="width: 100px; display: -webkit-box; -webkit-box-orient: vertical; -webkit-line-clamp: 2; overflow: hidden">${LONG}</div>Next`,
  ],
  [
    "a table that scrolls",
    `<div style="overflow: auto; height: 40px"><table style="width: 900px">${`<tr><td>${LONG}<td>${LONG}`.repeat(5)}</table></div>Next`,
  ],
  [
    "text for screen readers",
    `<span style="position: absolute; ${ONE_LINE}; width: 1px; height: 1px">${LONG}</span>Next`,
  ],
  ["a fixed bar above the text", `<div style="position: fixed; background: white">Bar</div>${LONG}`],
  ["tight lines", `<div style="font-size: 34px; line-height: 1">42</div><div>等待中</div>`],
  ["a short number field", `<input aria-label="Days" type="number" value="30" style="width: 50px">`],
  ["names and sentences", "<p>Ana</p><p>Sales (ana)</p><p>ana@example.org</p><p>Save my banana</p>"],
  ["a login to type", `<span translate="no">ana</span>`],
  ["code", `<code>{"name": null}</code>`],
] as const;

for (const [name, body] of MEANT) {
  test(`accepted: ${name}`, async () => {
    await show(body);
    expect(await checks.layout()).toEqual([]);
  });
}

test("a template's placeholder is accepted only where it is allowed", async () => {
  await show("<p>Hello {name}</p><p>{count} left</p>");
  expect(await checks.layout({ allowed: ["{name}"] })).toEqual([`raw error: p "{count} left" shows {count}`]);
});

test("a button must be on the screen and uncovered, however far the page is scrolled", async () => {
  const reach = async (style: string, more = "") => {
    await show(`<button style="${style}">Answer</button><div style="height: 2000px"></div>${more}`);
    return checks.reach(page.getByRole("button"));
  };
  expect(await reach("position: fixed")).toEqual([]);
  expect(await reach("")).toEqual([`"Answer" is off the screen at the bottom of the page`]);
  expect(await reach("position: fixed", `<div style="position: fixed; inset: 0"></div>`)).toHaveLength(2);
});

test("the check of a whole page finds a nameless button", async () => {
  await show("<button></button>");
  expect(await serious(page)).toEqual(["button-name: <button></button>"]);
});

test("axe finds a nameless button and pale text, also after a similar page has passed", async () => {
  await show(`<button>Save</button><p style="color: #333">Dark</p>`);
  expect(await checks.accessibility()).toEqual([]);
  await show(`<button></button><p style="color: #ccc">Pale</p>`);
  expect(await checks.accessibility()).toEqual([
    expect.stringContaining("button-name"),
    expect.stringContaining("color-contrast"),
  ]);
});

// A policy stays with its page, so this test is the last.
test("an uncaught exception and a violated content security policy are reported once", async () => {
  await show(`<script>throw new Error("broken")</script>`);
  expect(await checks.layout()).toEqual(["exception: page broken"]);
  await show("<script>1</script>", `<meta http-equiv="Content-Security-Policy" content="script-src 'none'">`);
  expect(await checks.layout()).toEqual([expect.stringContaining("Content Security Policy")]);
});
