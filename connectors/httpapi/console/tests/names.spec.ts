import { expect, type Page } from "@playwright/test";
import { readFile } from "node:fs/promises";
import {
  checkView,
  clickButton,
  clickLink,
  enterText,
  expectTitle,
  findCard,
  findRow,
  markup,
  openSection,
  sendEvents,
  signIn,
  test,
} from "./fixtures";
import { callApi, placeOrder, type Rig } from "./rig";

const names = {
  harbour: "Seafront 海港店",
  hill: "Upper Town",
  "outlet-1": "Outlet",
  "outlet-2": "Outlet",
  zoo: markup,
  plain: undefined,
};

async function openShop(rig: Rig, more: object[] = []) {
  const { url } = await rig.startCluster(1);
  await sendEvents(url, [
    { type: "product", sku: "cup", price: "10", currency: "CNY" },
    ...Object.entries(names).flatMap(([location, name]) => [
      { type: "location", location, name, kind: "store" },
      { type: "stock.counted", sku: "cup", location, quantity: 5 },
    ]),
    { type: "staff", staff: "g-1", name: "Floor associate", role: "guide", location: "harbour", manager: "m-1" },
    { type: "staff", staff: "g-2", name: "Weekend associate", role: "guide", location: "hill", manager: "m-1" },
    { type: "staff", staff: "m-1", name: "Area manager", role: "area" },
    ...more,
  ]);
  await expect(() => callApi(`${url}/v1/locations?limit=1`)).toPass();
  return url;
}

const findRows = (page: Page) => page.locator("tbody tr");

test("locations and staff are read, found and exported by name and id", async ({ page, rig }) => {
  await signIn(page, await openShop(rig), "admin");
  await openSection(page, "Locations");
  await expect(findRow(page, "harbour").getByRole("link")).toHaveText(names.harbour);
  await expect(findRow(page, "zoo").getByRole("link")).toHaveText(markup);
  await clickButton(page.locator("thead"), "Location");
  await expect(findRows(page)).toHaveText([/zoo/, /outlet-1/, /outlet-2/, /plain/, /harbour/, /hill/]);
  await checkView(page);
  const [download] = await Promise.all([page.waitForEvent("download"), clickButton(page, "Export rows")]);
  expect(await readFile(await download.path(), "utf8")).toMatch(/^"?hill"?,"?Upper Town/m);
  await enterText(page, "Name", "海港");
  await expect(findRows(page)).toHaveCount(1);
  await clickLink(page, names.harbour);
  await expectTitle(page, names.harbour);
  await expect(page.getByRole("definition").last()).toHaveText("harbour");
  await checkView(page);

  await openSection(page, "Staff");
  await enterText(page, "Location", "upper town");
  await expect(findRows(page)).toHaveText([/Weekend associate\s*g-2.*Upper Town\s*Area manager/s]);
  await expect(page).toHaveURL(/location=hill/);
  await checkView(page);
  await enterText(page, "Location", "Outlet");
  await expect(page.getByText("Several are called “Outlet”.")).toBeVisible();
  await expect(page.locator("datalist option")).toHaveCount(2);

  await openSection(page, "Alerts");
  await enterText(page, "Employee", "Floor associate");
  await expect(page).toHaveURL(/staff=g-1/);

  await clickButton(page, "Search");
  await page.getByRole("combobox", { name: "Search" }).fill("floor");
  await page.getByRole("option", { name: /Floor associate \(g-1\)/ }).click();
  await expectTitle(page, "Floor associate");
  await checkView(page);
});

test("a store's token sees names in its pages and reports", async ({ page, rig }) => {
  const lines = [{ line: 1, sku: "cup", quantity: 1, unit_price: "10" }];
  const url = await openShop(rig);
  await sendEvents(url, [
    { type: "sale.completed", receipt: "R-1", location: "harbour", channel: "own_store", currency: "CNY", lines },
  ]);
  await signIn(page, url, "store");
  await expect(page.locator(".sidebar")).toContainText(names.harbour);
  await openSection(page, "Staff");
  await expect(findRows(page)).toHaveText([/Floor associate.*Area manager/s]);
  await checkView(page);

  // Signing in reloads the page, so these names come from the report alone.
  await clickButton(page, "Sign out");
  await signIn(page, `${url}/#/reports/trade?by=place&figure=net_sales`, "admin");
  await expect(findCard(page, "Net sales")).toContainText(names.harbour);
  await expect(findCard(page, "All figures").getByRole("link", { name: names.harbour })).toBeVisible();
  await checkView(page);
});

test("the live feed names a location that no list on the page has", async ({ page, rig }) => {
  const fillers = Array.from({ length: 30 }, (_, index) => ({ type: "location", location: `a-${index}` }));
  const url = await openShop(rig, [...fillers, { type: "stock.counted", sku: "jug", location: "hill", quantity: 5 }]);
  const connected = page.waitForResponse(/\/v1\/live/);
  await signIn(page, `${url}/#/live`, "admin");
  await connected;
  await expect(findCard(page, "Latest decisions")).toContainText("No decisions yet");
  await expect(findCard(page, "Order flow").locator("a[title]")).toHaveCount(24);
  await placeOrder(url, "A-1", { sku: "jug" });
  await expect(findCard(page, "Latest decisions").getByRole("link", { name: names.hill })).toBeVisible();
  await page.reload();
  await expect(findCard(page, "Order flow").getByRole("link", { name: /Upper Town/ })).toBeVisible();
  await checkView(page);
});

test("stores with the same name are told apart by their ids", async ({ page, rig }) => {
  await signIn(page, `${await openShop(rig)}/#/store`, "admin");
  const picker = findCard(page, "Choose your store");
  await expect(picker.getByRole("button", { name: "Outlet" })).toHaveText(["Outlet (outlet-1)", "Outlet (outlet-2)"]);
  await expect(picker.getByRole("button", { name: names.hill })).toHaveText(names.hill);
  await checkView(page);
  await clickButton(picker, "Outlet (outlet-2)");
  await expect(picker).toBeHidden();
  expect(await page.evaluate(() => localStorage.getItem("store"))).toBe("outlet-2");
});

test("a move and a return cannot confuse stores with the same name", async ({ page, rig }) => {
  const url = await openShop(rig);
  await placeOrder(url, "ALL", { sku: "cup", quantity: 30 });
  const dialog = page.getByRole("dialog");
  await signIn(page, `${url}/#/orders/ALL`, "admin");
  await page.getByRole("button", { name: "Move", exact: true }).click();
  await expect(dialog.getByLabel("Which units").getByRole("option", { name: "Outlet" })).toHaveText([
    "Units at Outlet (outlet-1)",
    "Units at Outlet (outlet-2)",
  ]);

  await page.goto(`${url}/#/store`);
  await clickButton(findCard(page, "Choose your store"), names.hill);
  await clickButton(page, "Take a return");
  await dialog.getByLabel("Proof of purchase").selectOption("A POS receipt");
  const soldAt = dialog.getByLabel("Sold at");
  await soldAt.fill("outlet");
  await expect(soldAt).toHaveJSProperty("validationMessage", "Several are called “outlet”. Choose one from the list.");
  await soldAt.fill("outlet-2");
  await expect(soldAt).toHaveJSProperty("validationMessage", "");
});
