// A call that goes through several hands, all of them in browsers: asked, handed over, listened to, and still
// there after a reload.

import type { Browser } from "@playwright/test";

import { Cluster } from "../../client/dist/test/cluster.js";
import { expect, LONG, test } from "./harness";
import { browser, Caller, cleanUp, goesReady, pageHears, serious, signsIn, takesHeadset } from "./world";

const cluster = new Cluster(LONG ? 3 : 1);
const [ONE, TWO, THREE] = cluster.servers;

const [ANA, BEN, SUE, CUSTOMER] = [600, 1_450, 1_900, 1_000] as const;

let browsers: Browser[];

test.beforeAll(async () => {
  await cluster.start();
  browsers = await Promise.all([ANA, BEN, SUE].map((hertz) => browser(hertz)));
});
test.afterAll(async () => {
  await Promise.all((browsers ?? []).map((one) => one.close()));
  cluster.end();
  cleanUp();
});

test("ana asks ben and leaves the customer to him, a supervisor listens, and a reload loses nothing", async () => {
  const [anas, bens, sues] = browsers as [Browser, Browser, Browser];
  const ana = await signsIn(await anas.newContext(), ONE, "ana");
  const ben = await signsIn(await bens.newContext(), TWO, "ben", "zh");
  const sue = await signsIn(await sues.newContext(), THREE, "sue");
  await Promise.all([ana, ben, sue].map(takesHeadset));
  await goesReady(ana);
  await ana.locator("[data-testid=state][data-state=ready]").waitFor();

  const customer = new Caller("4712", "127.0.46.2", CUSTOMER);
  customer.calls("sales", ONE);
  await ana.getByRole("button", { name: /^Answer/ }).click();
  await Promise.all([pageHears(ana, CUSTOMER), customer.hears(ANA)]);

  // The supervisor hears both and is heard by nobody.
  await sue.getByTestId("agents").getByRole("button", { name: "Supervise Ana" }).click();
  await sue.getByRole("menuitem", { name: "Listen" }).click();
  await Promise.all([pageHears(sue, CUSTOMER), pageHears(sue, ANA), customer.hears(SUE, false)]);
  expect(await serious(sue)).toEqual([]);
  // Her own desk says whom she hears, who hears her, and how to stop.
  await sue.goto(`http://${THREE}/#/desk`);
  const listening = sue.getByTestId("supervising");
  await listening.getByText("You are monitoring Ana with 4712").waitFor();
  await listening.getByText("Nobody can hear you.").waitFor();
  expect(await serious(sue)).toEqual([]);
  await listening.getByRole("button", { name: "Stop" }).click();
  await listening.waitFor({ state: "detached" });
  expect(await sue.getByTestId("wrap-up").count(), "she has nothing to say about it").toBe(0);

  // Ana asks Ben aside, whose page speaks Chinese.
  const asksBen = async () => {
    await ana.getByRole("button", { name: "Transfer or consult" }).click();
    await ana.getByLabel("Note for the next agent").fill("Wants a <refund>");
    await ana.getByLabel("Name or number").fill("BEN");
    await ana.getByRole("dialog").getByRole("button", { name: "Consult", exact: true }).click();
    // He sees who asks, and about whom.
    await ben.getByTestId("offer").getByText("Ana 向您咨询").waitFor();
    await ben.getByTestId("offer").getByText("4712").waitFor();
    await ben.getByTestId("offer").getByText("Wants a <refund>").waitFor();
    await ben.getByRole("button", { name: /^接听/ }).click();
    await Promise.all([pageHears(ben, ANA), pageHears(ana, BEN), customer.hears(ANA, false)]);
  };
  await ana.getByRole("button", { name: "Hold", exact: true }).click();
  await ana.getByTestId("customer-state").getByText("Customer on hold").waitFor();
  await asksBen();

  // Both read who waits, and Ben has no buttons of hers, even after a reload.
  await ana.getByText("Consulting Ben. The customer is on hold.").waitFor();
  await ana.getByRole("button", { name: "Swap" }).click();
  await ana.getByText("Talking with the customer. Ben is on hold.").waitFor();
  await ana.getByRole("button", { name: "Hold", exact: true }).waitFor();
  await customer.hears(ANA);
  await ben.reload();
  await ben.getByTestId("consultation").getByText("Ana 已将您保持。").waitFor();
  expect(await ben.getByTestId("consultation").getByRole("button").count()).toBe(0);

  // All three talk, until Ana lets him out.
  await ana.getByRole("button", { name: "Conference" }).click();
  await Promise.all([pageHears(ben, CUSTOMER), customer.hears(BEN), customer.hears(ANA)]);
  await ana.getByRole("button", { name: "Remove Ben" }).click();
  await ben.getByTestId("call").waitFor({ state: "detached" });
  await customer.hears(BEN, false);
  await ana.getByTestId("others").waitFor({ state: "detached" });

  // She asks him again, and leaves the customer to him.
  await asksBen();
  await ana.getByTestId("consultation").getByRole("button", { name: "Transfer" }).click();
  await Promise.all([pageHears(ben, CUSTOMER), customer.hears(BEN)]);
  await ana.getByTestId("wrap-up").waitFor();

  // Ben's page is loaded again, and he talks on.
  await ben.reload();
  await ben.getByTestId("notes").getByText("Wants a <refund>").waitFor();
  await ben.getByTestId("call").getByText("4712").waitFor();
  await Promise.all([pageHears(ben, CUSTOMER), customer.hears(BEN)]);
  expect(await serious(ben)).toEqual([]);
  await ben.getByRole("button", { name: "挂断", exact: true }).click();
  await ben.getByTestId("wrap-up").waitFor();
  for (const agent of [ben, ana]) await agent.getByTestId("own-calls").getByRole("listitem").filter({ hasText: "4712" }).waitFor();
  // Each has their own result and note, whoever saves last.
  for (const [agent, note, done] of [[ben, "Refund sent", /^完 ?成$/], [ana, "Asks for Ben", "Done"]] as const) {
    await agent.getByTestId("wrap-up").locator("textarea").fill(note);
    await agent.getByTestId("after-call").getByRole("button", { name: done }).click();
  }
  await expect(ben.getByTestId("own-calls").locator(".desk-said")).toHaveText([/^Ana：\s*Asks for Ben$/, /^Ben：\s*Refund sent$/]);
  customer.end();

  // Ana forwards her calls, and Sue ends that.
  await ana.getByTestId("person").click();
  await ana.getByRole("button", { name: "Forward my calls" }).click();
  await ana.getByRole("dialog", { name: "Forward my calls" }).getByLabel("Name or number").fill("Ben");
  await ana.getByRole("button", { name: "Forward", exact: true }).click();
  await ana.getByTestId("phone-bar").getByText("Forwarded to Ben").waitFor();
  await sue.goto(`http://${THREE}/#/floor`);
  await sue.getByTestId("agents").getByText("Forwarded to Ben").click();
  await sue.getByRole("menuitem", { name: "Stop forwarding" }).click();
  await ana.getByText("Forwarded to Ben").waitFor({ state: "detached" });
});
