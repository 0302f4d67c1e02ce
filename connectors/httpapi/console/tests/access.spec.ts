import { expect, type Page } from "@playwright/test";
import {
  checkView,
  clickButton,
  clickLink,
  enterText,
  expectTitle,
  findCard,
  findMenu,
  findRow,
  openSection,
  test,
} from "./fixtures";
import { sendEvent, nameToken } from "./rig";

test("a limited token survives a reload, and is offered nothing that it may not do", async ({ page, rig }) => {
  const { url } = await rig.startCluster(1);
  for (const location of ["harbour", "hill"])
    await sendEvent(url, { type: "stock.counted", sku: `${location}-pot`, location, quantity: 3 });
  const forbidden: string[] = [];
  page.on("response", (response) => {
    if (response.status() === 403) forbidden.push(response.url());
  });
  await page.goto(`${url}/#/stock`);
  await enterText(page, "Token", "a-token-that-is-wrong");
  await expect(page.getByRole("alert")).toContainText("does not recognise that token");
  await checkView(page);
  await enterText(page, "Token", nameToken("store"));
  await expectTitle(page, "Stock");
  await page.reload();
  await expect(findRow(page, "harbour-pot")).toBeVisible();
  await expect(findRow(page, "hill-pot")).toBeHidden();
  await clickLink(page, "harbour-pot");
  await expect(page.getByRole("link", { name: /^Show/ })).toHaveText(["Show alerts"]);
  const offered = ["Live", "Stock", "Locations", "Reports", "Alerts", "Proposals", "Staff"];
  await expect(findMenu(page).getByRole("link")).toHaveText(offered);
  for (const name of offered) {
    await openSection(page, name);
    await expect(page.getByRole("progressbar")).toHaveCount(0);
  }
  expect(forbidden).toEqual([]);
  await clickButton(page, "Sign out");
  await expectTitle(page, "Sign in");
});

test("a user's own topology has the cluster and dead letters", async ({ page, rig }) => {
  await page.goto(await rig.startDev([], "depots"));
  await expect(findMenu(page).getByRole("link")).toHaveText(["Cluster", "Dead letters"]);
  await expect(findCard(page, "Input topics")).toContainText("depots.scans");
  await openSection(page, "Dead letters");
  await expect(page.getByText("There are no dead letters")).toBeVisible();
});

/** Lets a minute pass on the page's clock, and returns what the page asks for meanwhile. */
async function listPolls(page: Page) {
  await expect(page.getByRole("progressbar")).toHaveCount(0);
  const paths: string[] = [];
  page.on("request", (request) => paths.push(new URL(request.url()).pathname));
  await page.clock.fastForward(60_000);
  await page.evaluate(async () => (await fetch("healthz")).status); // is reported after any earlier request
  return paths;
}

test("audited customers and hidden tabs are not polled", async ({ page, rig }) => {
  await page.clock.install();
  await page.goto(await rig.startDev(["--audit", "--no-sample"]));
  await openSection(page, "Customers");
  expect(await listPolls(page)).not.toContain("/v1/customers");
  await Promise.all([page.waitForRequest(/v1\/customers/), clickButton(page, "Refresh")]);
  await openSection(page, "Orders");
  expect(await listPolls(page)).toContain("/v1/orders");
  await page.evaluate(() => void Object.defineProperty(document, "hidden", { value: true })); // a headless tab never is
  await openSection(page, "Stock");
  expect(await listPolls(page)).toEqual(["/healthz"]);
});
