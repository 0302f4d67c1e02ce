import { expect, type Locator, type Page } from "@playwright/test";
import { readFile } from "node:fs/promises";
import {
  checkView,
  clickButton,
  clickLink,
  enterText,
  expectTitle,
  findCard,
  findMenu,
  findRow,
  markup,
  openSection,
  sendEvents,
  signIn,
  test,
} from "./fixtures";
import { callApi, nameToken, placeOrder, sendEvent } from "./rig";

const formula = `=HYPERLINK("x");@SUM(1)`;
const readColumn = (within: Page | Locator, label: string) => within.locator(`td[data-label="${label}"]`);
const findHeader = (page: Page, name: string) => page.getByRole("columnheader", { name, exact: true });
const formatDay = (daysLater: number) =>
  new Date(Date.now() + daysLater * 86_400_000).toLocaleDateString("sv", { timeZone: "Asia/Shanghai" });

async function exportRows(page: Page, button = "Export rows") {
  const [download] = await Promise.all([page.waitForEvent("download"), clickButton(page, button)]);
  return (await readFile(await download.path(), "utf8")).replace("\ufeff", "").trimEnd().split("\r\n");
}

function describeSale(receipt: string, currency: string, price: string, more: object = {}) {
  const lines = [{ line: 1, sku: "pot", quantity: 1, unit_price: price }];
  return { type: "sale.completed", receipt, location: "harbour", channel: "own_store", currency, lines, ...more };
}

const harbour = {
  type: "location",
  location: "harbour",
  kind: "store",
  channel: "own_store",
  timezone: "Asia/Shanghai",
};

test.describe("where a comma is the decimal sign", () => {
  test.use({ locale: "en-DE" });

  test("a list is sorted and exported by its values", async ({ page, rig }) => {
    const { url } = await rig.startCluster(1);
    const prices = { a: "1200.5", b: "9", c: "80.25", d: "999999999.99", e: "0" };
    await sendEvents(url, [
      ...Object.entries(prices).map(([sku, price]) => ({
        type: "product",
        sku,
        price,
        currency: "EUR",
        brand: "007",
        name: sku === "a" ? formula : markup,
      })),
      ...Array.from({ length: 21 }, (_, index) => ({ type: "product", sku: `z-${index}` })),
    ]);
    await signIn(page, `${url}/#/stock?view=products`, "admin");
    const expectFirst = (...skus: string[]) =>
      expect.poll(async () => (await readColumn(page, "Item").allInnerTexts()).slice(0, skus.length)).toEqual(skus);
    const note = page.getByText("Only the rows on this page are sorted.");
    await expectFirst("a", "b", "c", "d");
    await expect(findRow(page, formula)).toContainText("1.200,50 EUR");
    await expect(note).toBeHidden();

    await findHeader(page, "Price").getByRole("button").press("Enter");
    await expect(findHeader(page, "Price")).toHaveAttribute("aria-sort", "ascending");
    await expectFirst("b", "c", "a", "d", "e");
    await expect(note).toBeVisible();
    await page.keyboard.press("Space");
    await expect(findHeader(page, "Price")).toHaveAttribute("aria-sort", "descending");
    await expectFirst("d", "a", "c", "b", "e");
    await checkView(page);
    const lines = await exportRows(page);
    expect(lines).toHaveLength(26);
    expect(lines[0]).toBe("Item,Name,Style,Brand,Price,Price (currency)");
    expect(lines[1]).toMatch(/^d,"<img .*<\/b>",,007,999999999.99,EUR$/);
    expect(lines[2]).toBe(`a,"'=HYPERLINK(""x"");'@SUM(1)",,007,1200.50,EUR`);

    await sendEvent(url, { type: "product", sku: "f", price: "100", currency: "EUR" });
    await expectFirst("d", "a", "f", "c", "b");
    await clickLink(page, "Next page");
    await expectFirst("z-8");
    await expect(findHeader(page, "Price")).toHaveAttribute("aria-sort", "descending");
    await expect(note).toBeVisible();

    await page.setViewportSize({ width: 390, height: 844 });
    await clickLink(page, "First page");
    await page.getByLabel("Sort", { exact: true }).selectOption("Item");
    await clickButton(page, "Ascending");
    await expectFirst("z-20", "z-19");
    await page.getByLabel("Sort", { exact: true }).selectOption("Default order");
    await expectFirst("a", "b");
  });

  test("durations are sorted by their length, and exported in seconds", async ({ page, rig }) => {
    const { url } = await rig.startCluster(1);
    // Real queues would take hours to grow so long.
    const waits = { a: 5400e6, b: 45e6, c: 0, d: 150e6, e: 900e3 };
    const groups = Object.entries(waits).map(([skill, us]) => ({
      skill,
      waiting: us && 1200,
      longest_wait_us: us,
      available: 0,
    }));
    await page.route("**/v1/service?*", async (route) => {
      await route.fulfill({ json: { ...(await callApi(`${url}/v1/service`)), groups } });
    });
    await signIn(page, `${url}/#/service`, "admin");
    await clickButton(page, "Longest wait");
    await expect(readColumn(page, "Longest wait")).toHaveText(["900 ms", "45 s", "2,5 min", "1,5 h", "–"]);
    expect(await exportRows(page)).toEqual([
      "Skill,Waiting,Longest wait (seconds),Agents",
      "e,1200,0.9,0",
      "b,1200,45,0",
      "d,1200,150,0",
      "a,1200,5400,0",
      "c,0,,0",
    ]);
  });
});

test("lists are filtered by days, and exported with times and whole ids", async ({ page, rig }) => {
  const { url } = await rig.startCluster(1);
  const times = [-20, -9, -2].map((days) => `${formatDay(days)}T15:30:00Z`); // half an hour before midnight in Shanghai
  await sendEvents(
    url,
    times.map((time, index) =>
      describeSale(`R-${index}`, "CNY", "10", { time, customer: [{ type: "loyalty", value: `shopper-${index}` }] }),
    ),
  );
  await expect.poll(async () => (await callApi(`${url}/v1/customers`)).items.length).toBe(3);
  const { items }: { items: { customer: string; first_seen: string }[] } = await callApi(`${url}/v1/customers`);
  await signIn(page, `${url}/#/customers`, "admin");
  await clickButton(page, "First seen");
  await expect(page.getByText("Only the rows on this page")).toBeHidden();
  const rows = (await exportRows(page)).slice(1).map((line) => line.split(","));
  expect(rows.map((row) => [row[0], row[4]])).toEqual(items.map((item) => [item.customer, item.first_seen]).reverse());

  await page.getByLabel("First seen from").fill(formatDay(-9));
  await expect(page.locator("tbody tr")).toHaveCount(2);
  await page.getByLabel("To", { exact: true }).fill(formatDay(-9));
  await expect(page.locator("tbody tr")).toHaveCount(1);
  await expect(page.locator("tbody time")).toHaveAttribute("datetime", times[1] ?? "");
  await checkView(page);

  await callApi(`${url}/v1/policies`, { name: "service", service: { enabled: true } });
  await sendEvent(url, { type: "campaign", campaign: "spring", coupons: true });
  await sendEvent(url, {
    type: "service.contacted",
    medium: "text",
    case: "K-1",
    customer: [{ type: "loyalty", value: "shopper-1" }],
  });
  for (const { section, label, id } of [
    { section: "Campaigns", label: "Last changed from", id: "spring" },
    { section: "Service", label: "From", id: "K-1" },
  ]) {
    await openSection(page, section);
    await expect(findRow(page, id)).toBeVisible();
    await page.getByLabel(label, { exact: true }).fill(formatDay(2));
    await expect(page.getByText(/^No \w+ matches/)).toBeVisible();
  }
});

test("today’s sales have the decimals of their currencies", async ({ page, rig }) => {
  const { url } = await rig.startCluster(1);
  await sendEvent(url, harbour);
  await sendEvents(url, [
    describeSale("R-1", "JPY", "1500"),
    describeSale("R-2", "KWD", "1.255"),
    describeSale("R-3", "CNY", "20"),
    describeSale("R-4", "CNY", "1000.5"),
    describeSale("R-5", "CNY", "7", { time: `${formatDay(-1)}T12:00:00+08:00` }),
  ]);
  await expect.poll(async () => (await callApi(`${url}/v1/reports/trade?by=total`)).rows.length).toBe(3);
  let reports = 0;
  page.on("request", (request) => (reports += Number(/reports\/trade(?!.*run=)/.test(request.url()))));
  await page.clock.install();
  await signIn(page, `${url}/#/live`, "desk");
  const sales = findCard(page, "Today’s sales");
  await expect(sales.locator("dd.figures")).toHaveText(["1,020.50 CNY", "1,500 JPY", "1.255 KWD", "7.00 CNY"]);
  await expect(sales.locator("dt").last()).toHaveText(`Net sales on ${formatDay(-1)}`);
  await page.clock.fastForward(60_000);
  await page.evaluate(() => document.dispatchEvent(new Event("visibilitychange")));
  await checkView(page);
  expect(reports).toBe(1);
  await clickLink(sales, "Show the report");
  await expect(readColumn(findCard(page, "Total"), "Net sales")).toHaveText(["1,020.50", "1,500", "1.255"]);

  // No sample of sales adds up to more digits than a number has, so the answer is given some.
  await callApi(`${url}/v1/policies`, { name: "reports", reports: { count_sales: false } });
  await page.route("**/v1/reports/trade?*", async (route) => {
    const response = await route.fetch();
    await route.fulfill({ response, body: (await response.text()).replaceAll('"1.255"', '"12345678901234567.891"') });
  });
  await openSection(page, "Live");
  await expect(sales).toContainText("12,345,678,901,234,567.891 KWD");
  await expect(sales).toContainText("Sales reporting is disabled");
  await checkView(page);

  await clickButton(page, "Sign out");
  await signIn(page, `${url}/#/live`, "planner");
  await expect(findCard(page, "Order flow")).toBeVisible();
  await expect(sales).toBeHidden();
});

test("Chinese is chosen at sign-in, and English in the menu", async ({ page, rig }) => {
  const { url } = await rig.startCluster(1);
  await sendEvents(url, [
    harbour,
    { type: "stock.counted", sku: "pot", location: "harbour", quantity: 9 },
    describeSale("R-1", "CNY", "1280", { customer: [{ type: "loyalty", value: "shopper-1" }] }),
  ]);
  await placeOrder(url, "A-1", { sku: "pot" });
  await page.goto(`${url}/#/live`);
  await page.getByLabel("Language").selectOption("简体中文");
  await expectTitle(page, "登录");
  await expect(page.locator("html")).toHaveAttribute("lang", "zh-CN");
  await checkView(page);
  await enterText(page, "令牌", nameToken("admin"));
  await expect(findCard(page, "今日销售")).toContainText("售出 1 件");
  await expect(findCard(page, "最新决策")).toContainText("已决策");
  await checkView(page);
  const menu = page.getByRole("navigation", { name: "页面" });
  await clickLink(menu, "顾客");
  await expect(page.locator("tbody time")).toContainText("GMT+8");
  expect((await exportRows(page, "导出本页"))[0]).toMatch(/^顾客,阶段,/);
  await clickLink(page, /^c-/);
  await expect(findCard(page, "时间线")).toContainText(/收银台购买.*直营门店/s);
  await checkView(page);
  await clickLink(menu, "报表");
  await checkView(page);
  await clickLink(page, /^销售概况/);
  await expect(findHeader(page, "净销售额").first()).toBeVisible();
  await checkView(page);
  await page.getByLabel("语言").selectOption("English");
  await expectTitle(page, "Sales overview");
  await expect(findMenu(page)).toBeVisible();
});
