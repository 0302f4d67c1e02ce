import { expect, type Page, type Response } from "@playwright/test";
import { checkView, clickButton, clickLink, enterText, findCard, findMenu, sendEvents, signIn, test } from "./fixtures";
import { callApi, placeOrder } from "./rig";

const stores = Array.from({ length: 2000 }, (_, index) => `store-${index}`);
const skus = ["cup", "jug", "pot"];

/** The longest page that a view shows: 100 orders in the flow on Live. No other list has more than 50. */
const maxItems = 100;
const maxItemsOfView = 200;
const maxKiB = 100;

function describeStore(location: string, index: number) {
  const position = { lat: 22 + (index % 50) * 0.35, lon: 103 + Math.floor(index / 50) * 0.45 };
  const lines = [{ line: 1, sku: "cup", quantity: 1, unit_price: String(10 + index) }];
  const customer = index % 10 ? undefined : [{ type: "loyalty", value: `shopper-${index}` }];
  return [
    { type: "location", location, kind: "store", channel: "own_store", timezone: "Asia/Shanghai", ...position },
    { type: "staff", staff: `guide-${index}`, location, role: "guide" },
    ...skus.map((sku) => ({ type: "stock.counted", sku, location, quantity: 20 })),
    // Bowls are sold out nearly everywhere, and vases everywhere.
    { type: "stock.counted", sku: "bowl", location, quantity: index === 1234 ? 3 : 0 },
    { type: "stock.counted", sku: "vase", location, quantity: 0 },
    { type: "agent.status", staff: `agent-${index}`, available: true },
    { type: "sale.completed", receipt: `R-${index}`, location, channel: "own_store", currency: "CNY", lines, customer },
  ];
}

async function loadChain(url: string) {
  await callApi(`${url}/v1/policies`, { name: "service", service: { enabled: true } });
  await sendEvents(url, [
    ...skus.map((sku) => ({ type: "product", sku, name: sku, price: "10", currency: "CNY" })),
    { type: "campaign", campaign: "spring", coupons: true },
    { type: "agent.status", staff: "a-1", available: true },
    { type: "service.contacted", medium: "text", case: "K-1", customer: [{ type: "loyalty", value: "shopper-0" }] },
  ]);
  const events = stores.flatMap(describeStore);
  while (events.length) await sendEvents(url, events.splice(0, 1000));
  for (let batch = 0; batch < 12; batch++) {
    const orders = Array.from({ length: 10 }, (_, index) => 10 * batch + index);
    await Promise.all(
      orders.map((order) => placeOrder(url, `A-${order}`, { sku: skus[order % 3] }, { location: stores[16 * order] })),
    );
  }
  await sendEvents(url, [
    {
      type: "order.placed",
      order: "F-1",
      channel: "own_online",
      currency: "CNY",
      lines: [{ line: 1, sku: "vase", quantity: 1, unit_price: "10" }],
    },
  ]);
  // The first list waits for the index, as no later one does.
  await expect(() => callApi(`${url}/v1/orders?limit=1`)).toPass();
}

/** The length of the longest array in an answer, wherever it lies. */
function countItems(part: unknown): number {
  if (!(part instanceof Object)) return 0;
  return Object.values(part).reduce<number>(
    (most, each) => Math.max(most, countItems(each)),
    Array.isArray(part) ? part.length : 0,
  );
}

async function measureAnswer(response: Response) {
  const body = await response.body();
  const isJson = response.headers()["content-type"]?.includes("json");
  const { pathname, search } = new URL(response.url());
  return { path: pathname + search, bytes: body.length, items: isJson ? countItems(JSON.parse(String(body))) : 0 };
}

/** Runs in the page. It returns the milliseconds until a view is drawn and waits for nothing. */
async function timeView(hash: string) {
  const start = performance.now();
  await new Promise((resolve) => {
    addEventListener("hashchange", resolve, { once: true });
    location.hash = hash;
  });
  do await new Promise((resolve) => requestAnimationFrame(() => setTimeout(resolve)));
  while (document.querySelector("[role=progressbar]:not([aria-valuenow])"));
  return Math.round(performance.now() - start);
}

/** Opens a view, and checks what it fetches for that. */
async function checkLoad(page: Page, view: string) {
  await page.evaluate(timeView, "#/nowhere");
  // A poll that repeats a request loads nothing more. The shell's own requests and the feed belong to no view.
  const responses = new Map<string, Response>();
  const noteResponse = (response: Response) => {
    const address = response.url().replace(/consistency=\w+/, "");
    if (!/\/(readyz|v1\/cluster|v1\/live\?.*)$/.test(address)) responses.set(address, response);
  };
  page.on("response", noteResponse);
  const ms = await page.evaluate(timeView, view);
  page.off("response", noteResponse);
  const answers = await Promise.all([...responses.values()].map(measureAnswer));
  const items = answers.reduce((sum, answer) => sum + answer.items, 0);
  const KiB = Math.round(answers.reduce((sum, answer) => sum + answer.bytes, 0) / 1024);

  await expect.soft(page.getByRole("button", { name: "Try again" }), view).toHaveCount(0, { timeout: 1000 });
  expect
    .soft(
      answers.filter((answer) => answer.items > maxItems),
      view,
    )
    .toEqual([]);
  expect.soft(items, `items of ${view}`).toBeLessThanOrEqual(maxItemsOfView);
  expect.soft(KiB, `KiB of ${view}`).toBeLessThanOrEqual(maxKiB);
  if (process.env.ANABRANCH_TIER === "full") expect.soft(ms, `milliseconds of ${view}`).toBeLessThan(1000);
  return { view, requests: answers.length, items, KiB, ms };
}

/** What would grow most with the chain. Over a thousand receipts begin like R-1. */
const hardViews = [
  "#/stock/bowl",
  "#/stock/cup",
  "#/orders/F-1",
  "#/orders?state=at_risk",
  "#/receipts/R-1",
  "#/agents/a-1",
  "#/stock/cup?location=store-0&pool=store",
  "#/proposals?location=store-0",
];

/** Each report, with a row for each store if it can have that. */
async function listReportViews(url: string) {
  const { measures }: { measures: { name: string; dimensions: string[] }[] } = await callApi(`${url}/v1/reports`);
  return measures.map(({ name, dimensions }) => `#/reports/${name}${dimensions.includes("place") ? "?by=place" : ""}`);
}

async function checkPagesOfReport(page: Page, url: string) {
  await page.goto(`${url}/#/reports/trade?by=place&figure=net_sales`);
  await expect(findCard(page, "Net sales")).toContainText(/store-1999.*store-1969/s);
  const figures = findCard(page, "All figures");
  const firstRow = figures.locator("tbody tr").first();
  await clickButton(figures, "Net sales");
  await expect(figures.locator("tbody tr").nth(2)).toContainText("store-2");
  await clickButton(figures, "Net sales");
  await expect(firstRow).toContainText("store-1999");
  // The next page also comes from a node that has forgotten the run.
  await page.route(/run=/, (route) => route.continue({ url: route.request().url().replace("run=", "run=GONE") }), {
    times: 1,
  });
  await clickLink(figures, "Next page");
  await expect(firstRow).toContainText("store-1949");
  await expect(figures).toContainText("counted later than the total");
  await expect(findCard(page, "Total")).toContainText("2,019,000.00");
  await checkView(page);
}

async function checkPagesOfItem(page: Page, url: string) {
  await page.goto(`${url}/#/stock/bowl`);
  const places = findCard(page, "By location").locator("tbody tr");
  await expect(places.first()).toContainText("store-1234");
  await checkView(page);
  await clickLink(page, "Next page");
  await expect(places.first()).toContainText("store-1019");
  await enterText(page, "Location", "store-77");
  await expect(places).toHaveText([/store-77/]);
  await expect(page.getByRole("definition").first()).toHaveText("3");
}

test("with 2,000 stores no page loads more than it shows", async ({ page, rig }) => {
  test.setTimeout(600_000);
  const { url } = await rig.startCluster(1);
  await loadChain(url);
  await signIn(page, url, "admin");
  const readLinks = (links: Element[]) => links.map((link) => link.getAttribute("href") ?? "");
  const overviews = await findMenu(page).getByRole("link").evaluateAll(readLinks);
  expect(overviews).toContain("#/places");

  const results = [];
  const views = new Set([...overviews, ...hardViews, ...(await listReportViews(url))]);
  for (const view of views) {
    results.push(await checkLoad(page, view));
    if (!overviews.includes(view)) continue;
    // The loop goes on to what is added: the first detail, and the sections that are reached only from this one.
    const links = await page.getByRole("main").locator("a[href^='#/']").evaluateAll(readLinks);
    const detail = links.find((link) => link.startsWith(`${view}/`));
    if (detail) views.add(detail);
    for (const link of links) if (/^#\/[\w-]+$/.test(link)) views.add(link);
  }
  await page.goto(`${url}/#/store`);
  await clickButton(page, "store-0");
  const { customer } = await callApi(`${url}/v1/guide/cards`, {
    type: "loyalty",
    value: "shopper-0",
    location: "store-0",
  });
  for (const view of ["#/store", `#/store/${customer}`]) results.push(await checkLoad(page, view));
  expect([...views]).toContain("#/places/store-0");

  // What is not loaded at once must still be found.
  await checkPagesOfReport(page, url);
  await checkPagesOfItem(page, url);
  await page.goto(`${url}/#/receipts/R-1`);
  await expect(page.locator("tbody tr")).toHaveText([/R-1\s*store-1/]);
  await page.goto(`${url}/#/live`);
  await expect(findCard(page, "Order flow").locator("a[title]")).toHaveCount(24);
  await expect(page.getByText("Online, or without coordinates")).toBeHidden();
  await sendEvents(url, [{ type: "location", location: "STORE-7", kind: "warehouse" }]);
  await page.goto(`${url}/#/places/store-7`);
  await expect(page.getByRole("definition").first()).toHaveText("Store");
  await page.goto(`${url}/#/staff`);
  await page.getByLabel("Location", { exact: true }).and(page.locator("input")).fill("store-199");
  await expect(page.locator("datalist option").first()).toHaveAttribute("value", "store-199");
  await expect(page.locator("datalist option")).toHaveCount(10);

  await clickButton(page, "Sign out");
  await signIn(page, url, "agent");
  for (const view of ["#/inbox", "#/inbox/K-1"]) results.push(await checkLoad(page, view));
  await expect(findCard(page, "Recent orders")).toContainText("R-0");
  console.table(results);
});
