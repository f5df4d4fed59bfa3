// Steps in the Admin area that several tests take.

import type { Page } from "@playwright/test";

import { expect } from "./harness";

export async function opensAdmin(page: Page, path: string): Promise<void> {
  await page.goto(page.url().replace(/(#.*)?$/, `#/admin/${path}`));
}

/** Saves the open form. A risky change must name this consequence first. */
export async function saves(page: Page, consequence?: RegExp): Promise<void> {
  const saved = page.waitForResponse("**/configuration/changes");
  await page.getByRole("button", { name: "Save", exact: true }).click();
  if (consequence) {
    await expect(page.getByRole("dialog")).toContainText(consequence);
    await page.getByRole("button", { name: "Save anyway" }).click();
  }
  expect((await saved).status()).toBe(200);
  await expect(page.locator("main .head .ant-btn-loading")).toHaveCount(0);
  await expect(page.locator("main .head").getByText("Unsaved changes")).toHaveCount(0);
}
