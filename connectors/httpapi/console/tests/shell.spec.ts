import { expect } from "@playwright/test";
import {
  checkAccessibility,
  checkView,
  clickButton,
  clickLink,
  expectTitle,
  findCard,
  findMenu,
  findRow,
  openSection,
  test,
} from "./fixtures";
import { callApi, placeOrder, sendEvent } from "./rig";

test("the keyboard alone finds an order and a customer", async ({ page, shop }) => {
  await page.goto(`${shop}/#/nowhere`);
  await expectTitle(page, "No such page");
  await page.keyboard.press("/");
  await page.keyboard.type("a-00000");
  const matches = page.getByRole("listbox", { name: "Matches" });
  await expect(matches.getByRole("option", { selected: true })).toContainText("A-00000");
  await checkView(page);
  const second = (await matches.getByRole("option").nth(1).innerText()).slice(0, 8);
  await page.keyboard.press("ArrowDown");
  await page.keyboard.press("Enter");
  await expectTitle(page, `Order ${second}`);
  await page.keyboard.press("Tab");
  await page.keyboard.press("Enter");
  await expectTitle(page, "Orders");
  await page.keyboard.press("Control+k");
  await page.keyboard.type("loyalty:shopper-1");
  await expect(page.getByRole("option", { name: "Find by loyalty: shopper-1" })).toBeVisible();
  await page.keyboard.press("Enter");
  await expectTitle(page, /^Customer c-/);
});

test("a phone has a menu, and the theme survives a reload", async ({ page, shop }) => {
  await page.setViewportSize({ width: 390, height: 844 });
  await page.goto(shop);
  await clickButton(page, "Menu");
  await clickButton(page, "Dark theme");
  await openSection(page, "Staff");
  await expect(findMenu(page)).toBeHidden();
  await page.reload();
  await expect(page.locator("html")).toHaveCSS("color-scheme", "dark");
});

test("markup in an SKU and in a note stays text", async ({ page, shop }) => {
  const markup = `<img src=x onerror="alert(1)"><b>50%?#</b>`;
  const injected = page.locator("main img, main b");
  await sendEvent(shop, { type: "stock.counted", sku: markup, location: "jingan", quantity: 5 });
  await placeOrder(shop, "markup", { sku: markup });
  await callApi(`${shop}/v1/policies`, { name: "reports", comment: markup, reports: { count_sales: false } });
  await page.goto(`${shop}/#/orders/markup`);
  await clickLink(page, markup);
  await expectTitle(page, markup);
  await expect(findRow(page, "Shanghai Jing'an")).toBeVisible();
  await expect(injected).toHaveCount(0);
  await openSection(page, "Policies");
  await clickLink(page.getByRole("main"), "Reports");
  await expect(findCard(page, "History")).toContainText(markup);
  await expect(injected).toHaveCount(0);
  await clickLink(page, "Show version 0");
  await expect(findRow(page, "Count sales")).toContainText(/No\s*Yes/);
  await callApi(`${shop}/v1/policies`, { name: "reports", reports: { count_sales: true } });
});

test("weighed goods have decimals", async ({ page, shop }) => {
  await sendEvent(shop, { type: "product", sku: "tea", decimals: 3 });
  await sendEvent(shop, { type: "stock.counted", sku: "tea", location: "jingan", quantity: 12_500 });
  await placeOrder(shop, "weighed", { sku: "tea", quantity: 750, decimals: 3 });
  await page.goto(`${shop}/#/orders/weighed`);
  await expect(page.getByText("0.75 allocated")).toBeVisible();
  await clickLink(page, "tea");
  await expect(findCard(page, "By location")).toContainText("12.5");
});

test("an unknown order says what to do", async ({ page, shop }) => {
  await page.goto(`${shop}/#/orders/100%`);
  await expect(page.getByRole("alert")).toContainText("Check the spelling");
});

test("a console that waits for its node says so", async ({ page, shop }) => {
  await page.route("**/v1/token/rights", () => undefined); // never answered
  await page.goto(shop);
  await expect(page.getByText("Connecting to the node…")).toBeVisible();
  await page.evaluate(() => Promise.all(document.getAnimations().map(({ finished }) => finished)));
  await checkAccessibility(page);
});

test("a console that cannot open says why, and can be tried again", async ({ page, shop }) => {
  await page.route("**/v1/token/rights", (route) => route.abort());
  await page.goto(shop);
  await expect(page.getByRole("main")).toContainText("The node is not responding");
  await checkAccessibility(page);
  await page.unroute("**/v1/token/rights");
  await clickButton(page, "Try again");
  await expectTitle(page, "Live");
});
