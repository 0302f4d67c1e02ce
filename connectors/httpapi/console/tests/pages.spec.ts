import { expect } from "@playwright/test";
import { readFile } from "node:fs/promises";
import {
  checkView,
  clickButton,
  clickLink,
  enterText,
  expectTitle,
  findCard,
  findRow,
  openSection,
  test,
} from "./fixtures";
import { callApi, placeOrder, sendEvent } from "./rig";

test.beforeEach(({ page, shop }) => page.goto(shop));

test("two clicks say why an order failed and where its goods are", async ({ page }) => {
  await clickLink(findCard(page, "Failed orders"), "Show all");
  await expectTitle(page, "Orders");
  await clickLink(page, "F-0000");
  await expect(page.getByRole("alert")).toContainText("No location had stock available to promise");
  const goods = findCard(page, "Order lines");
  await expect(goods).toContainText(/Tianjin warehouse\s+has 6 on hand: 6 withheld/);
  await expect(goods).toContainText("inbound to Shanghai Jing'an");
  await expect(findCard(page, "Why no location")).toContainText("Beijing Sanlitun");
  await checkView(page);
  await clickLink(goods, /^vase/);
  await expect(findCard(page, "By location")).toContainText("Tianjin warehouse");
  await checkView(page);
});

test("an order's plans are bars on one scale, the winner first", async ({ page, shop }) => {
  await openSection(page, "Orders");
  await enterText(page, "Order number", "A-000003");
  await expect(page.locator("tbody tr")).toHaveCount(1);
  await expect(findRow(page, "A-000003")).toContainText("GMT+8");
  await checkView(page);
  await clickLink(page, "A-000003");
  await page.reload();
  const plans = page.getByRole("list", { name: "Plans" }).locator("> li");
  await expect(plans.first()).toContainText("Chosen");
  const decided: { total: string }[] = (await callApi(`${shop}/v1/orders/A-000003`)).decisions.at(-1).plans;
  const widths = await plans
    .getByRole("img")
    .evaluateAll((bars) =>
      bars.map((bar) => [...bar.children].reduce((sum, part) => sum + part.getBoundingClientRect().width, 0)),
    );
  const scales = decided.map((plan, index) => Number(widths[index]) / Number(plan.total));
  expect(scales.length).toBeGreaterThan(1);
  expect(Math.max(...scales) / Math.min(...scales)).toBeCloseTo(1);
  await checkView(page);
  await page.goBack();
  await clickLink(page, "Failed");
  await expect(page.getByText("No order matches")).toBeVisible();
});

test("a quote names the place that would serve", async ({ page }) => {
  await openSection(page, "Orders");
  await clickLink(page, "Try a quote");
  await page.getByLabel("Item 1").fill("mug-4");
  await clickButton(page, "Add an item");
  await page.getByLabel("Item 2").fill("unheard-of");
  await page.getByLabel("Deliver near").fill("jingan");
  await clickButton(page, "Get the quote");
  await expect(findRow(page, "mug-4")).toContainText(/1 from\s+\w+/);
  await expect(findRow(page, "unheard-of")).toContainText("No location has ever stocked this item.");
  await checkView(page);
});

test("Live shows places apart, charts and new decisions", async ({ page }) => {
  const pins = findCard(page, "Order flow").locator("a[title]");
  await expect(pins.filter({ hasText: "Tianjin warehouse" })).toContainText("fulfilled");
  const boxes = await pins.evaluateAll((all) => all.map((pin): DOMRect => pin.getBoundingClientRect().toJSON()));
  for (const a of boxes)
    expect(boxes.filter((b) => a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom)).toEqual([
      a,
    ]);
  const newest = findCard(page, "Latest decisions").getByRole("link").first();
  // The list is read again only after 30 s, so this is the feed.
  await expect(newest).not.toHaveText(await newest.innerText(), { timeout: 20_000 });
  await expect(page.locator("canvas")).toHaveCount(2);
  await clickButton(page, "Pause");
  await checkView(page);
});

test("stock is listed in pages, and by place with shelves and counts", async ({ page, shop }) => {
  await sendEvent(shop, { type: "count.started", session: "spring", location: "boutique" });
  await openSection(page, "Stock");
  await clickLink(page, "Next page");
  await expect(findRow(page, "vase-0")).toBeVisible();
  await checkView(page);
  await openSection(page, "Locations");
  await checkView(page);
  await clickLink(page, "Harbin boutique");
  await clickLink(page, "Shelves");
  await expect(findRow(page, "sunglasses-0")).toContainText("at wall");
  await checkView(page);
  await clickLink(page, "Scores");
  await expect(page.getByText("Execution score")).toBeVisible();
  await checkView(page);
  await clickLink(page, "Counts");
  await clickLink(page, "spring");
  await expect(findCard(page, "Counted items")).toBeVisible();
  await checkView(page);
});

test("a customer has a timeline, a value, links and a next action", async ({ page }) => {
  await openSection(page, "Customers");
  await checkView(page);
  await enterText(page, "Number or address", "shopper-nobody");
  await expect(page.getByRole("status")).toContainText("No customer has this identifier");
  await enterText(page, "Number or address", "shopper-1");
  await expect(findCard(page, "Timeline")).toContainText(/Own store.*Own web shop/s);
  await expect(findCard(page, "Value")).toContainText("For using 2 channels");
  await expect(findCard(page, "Linked identifiers")).toContainText("Cookie");
  await expect(findCard(page, "Next best action")).toContainText("Best");
  await expect(findCard(page, "Recommended")).toContainText("In stock at");
  await expect(page.getByText("Chance to buy in 30 days").locator("../..")).toContainText("%");
  await checkView(page);
  await clickLink(page, /^V-/);
  await expect(findRow(page, "V-")).toContainText("CNY");
  await checkView(page);
});

test("a theft from before the page was opened is acknowledged", async ({ page, shop }) => {
  await openSection(page, "Alerts");
  await enterText(page, "Location", "boutique");
  await checkView(page);
  await clickLink(page, "Unsold goods left the store");
  await expect(findCard(page, "Goods at the gate")).toContainText("sunglasses");
  await clickButton(page, "Acknowledge");
  await expect(page.getByText("Acknowledged", { exact: true })).toBeVisible();
  expect((await callApi(page.url().replace(`${shop}/#`, `${shop}/v1`))).state).toBe("acknowledged");
  await checkView(page);
});

test("an alert about a customer says why this action", async ({ page }) => {
  await openSection(page, "Staff");
  await clickLink(page, "Beijing associate");
  await clickLink(page, "Notify a store associate");
  await expect(findCard(page, "Why this action")).toContainText("Notify a store associate");
  await expect(findCard(page, "Notified")).toContainText("Beijing associate");
  await checkView(page);
});

test("the ids of a contact and of a decision lead to them", async ({ page, shop }) => {
  await openSection(page, "Service");
  await clickLink(page, /^K-/);
  await expectTitle(page, /^Contact K-/);
  await expect(page.getByRole("term").filter({ hasText: "State" })).toBeVisible();
  await checkView(page);
  const [{ id }] = (await callApi(`${shop}/v1/orders/F-0000`)).decisions;
  await page.goto(`${shop}/#/decisions/${id}`);
  await expectTitle(page, "Order F-0000");
});

test("proposals say why, and are answered from a worklist", async ({ page }) => {
  await openSection(page, "Proposals");
  await enterText(page, "Location", "sanlitun");
  await enterText(page, "Item", "vase");
  const [worklist, proposal] = [findCard(page, "Worklist"), findRow(findCard(page, "All proposals"), "vase-0")];
  await expect(proposal.locator("p")).not.toBeEmpty();
  await expect(findRow(worklist, "vase-0")).toContainText("confidence");
  await checkView(page);
  await clickButton(findRow(worklist, "vase-0"), "Decline");
  await expect(proposal).toContainText("Declined");
  await expect(findRow(worklist, "vase-0")).toBeHidden();
  await clickButton(proposal, "Accept");
  await expect(worklist).toContainText("1 of 20");
  await clickButton(findRow(worklist, "Transfer"), "Accept");
  await expect(worklist).toContainText("2 of 20");
});

for (const { section, link, card, text } of [
  { section: "Service", link: "Service agent 1", card: "Contacts", text: "Resolved" },
  { section: "Staff", link: "Beijing associate", card: "Attributed sales", text: "Made the sale" },
  { section: "Campaigns", link: "stroll", card: "Granted by brand", text: "Halda" },
  { section: "Policies", link: "Allocation", card: "Shadow comparison", text: "Version 2" },
]) {
  test(`${section} leads to ${card}`, async ({ page }) => {
    await openSection(page, section);
    await checkView(page);
    await clickLink(page, link);
    await expectTitle(page, new RegExp(link));
    await expect(findCard(page, card)).toContainText(text);
    await checkView(page);
  });
}

test("a report is a chart and a CSV", async ({ page }) => {
  await openSection(page, "Reports");
  await checkView(page);
  await clickLink(page, /^Anonymous orders/);
  await page.getByLabel("Group by").selectOption("channel");
  await clickLink(page, "Share now");
  await expect(page.getByRole("img", { name: /^Own store [\d.]+%/ })).toBeVisible();
  const [download] = await Promise.all([page.waitForEvent("download"), clickButton(page, "Download CSV")]);
  expect(await readFile(await download.path(), "utf8")).toMatch(/^channel,orders,.*\nown_store,\d+/s);
  await checkView(page);
});

test("a report has its total, the names of its products, and a comparison", async ({ page }) => {
  await openSection(page, "Reports");
  await clickLink(page, /^Reviews/);
  await expect(findCard(page, "Total").getByRole("cell")).toHaveText(["8", "8", "4.125", "0", "1", "1", "2", "4"]);
  const shirt = findRow(findCard(page, "All figures"), "shirt-white-s");
  await expect(shirt).toContainText(/shirt-white-s\s*Oxford shirt 牛津衬衫\s*S, white/);
  await page.getByLabel("Compare with").selectOption("previous");
  await expect(page.getByText("To compare, choose the first and the last day.")).toBeVisible();
  const formatDay = (days: number) => new Date(Date.now() + days * 86_400_000).toISOString().slice(0, 10);
  await page.getByLabel("First day").fill(formatDay(-1));
  await page.getByLabel("Last day").fill(formatDay(1));
  const asked = page.waitForRequest(/compare=previous.*local_days=true/);
  await page.getByRole("combobox", { name: /^Days/ }).selectOption("local_days");
  await asked;
  await expect(page.getByText(`Compared with ${formatDay(-4)} to ${formatDay(-2)}.`)).toBeVisible();
  await expect(findCard(page, "Total").getByRole("cell").first()).toHaveText(/8\s+was 0/);
  await checkView(page);
});

test("a product is found by its name, and its alert says who has the size", async ({ page }) => {
  await clickButton(page, "Search");
  await page.getByRole("combobox", { name: "Search" }).fill("衬衫 WHITE m");
  await page.getByRole("option", { name: /M, white \(shirt-white-m\)/ }).click();
  await expectTitle(page, "Oxford shirt 牛津衬衫, M, white");
  await expect(findCard(page, "All sizes and colours").locator("tbody tr")).toHaveCount(6);
  await checkView(page);
  await clickLink(page, "Show alerts");
  await expect(findRow(page, "shirt-white-m")).toContainText(/Oxford shirt 牛津衬衫, M, white.*Nearest: 4 at jingan/s);
  await openSection(page, "Stock");
  await expect(findRow(page, "glasses-0")).toContainText("Round glasses");
  await clickLink(page, "Products");
  await enterText(page, "Name", "oxford blue");
  await expect(page.locator("tbody tr")).toHaveCount(3);
  await checkView(page);
});

test("the lift of a new hold-out is too early to tell", async ({ page, shop }) => {
  const { actions } = (await callApi(`${shop}/v1/policies/actions`)).current;
  const holdOuts = [{ hold_out: "control", share: "0.01", actions: ["win_back"] }];
  await callApi(`${shop}/v1/policies`, { name: "actions", actions: { ...actions, hold_outs: holdOuts } });
  await openSection(page, "Reports");
  await clickLink(page, /^Lift/);
  await expect(findRow(page, "Share who bought")).toContainText("Too little data");
  await checkView(page);
});

test("a dead letter is redriven once its cause is mended", async ({ page, shop }) => {
  await expect(placeOrder(shop, "K-1", { sku: "mug-1" }, { pickup: { location: "kiosk" } })).rejects.toThrow(
    "pickup_invalid",
  );
  await openSection(page, "Dead letters");
  await clickLink(page, "Pickup invalid · 1");
  await expect(page.getByText("Send the “location” record and redrive")).toBeVisible();
  await clickButton(findRow(page, "K-1"), "Redrive");
  await expect(page.getByRole("status")).toContainText("failed again");
  await checkView(page);
  await sendEvent(shop, { type: "location", location: "kiosk", kind: "store", channel: "own_store" });
  await clickLink(page, "Pickup invalid");
  await expectTitle(page, "Pickup invalid");
  await checkView(page);
  await clickButton(page, "Redrive");
  await expect(page.getByRole("status")).toContainText("The event is applied.");
  expect((await callApi(`${shop}/v1/orders/K-1`)).pickup.location).toBe("kiosk");
});

test("Cluster shows nodes, groups and topics", async ({ page }) => {
  await openSection(page, "Cluster");
  await expect(findCard(page, "Nodes")).toContainText("Ready");
  await expect(findCard(page, "Groups")).toContainText("Leader");
  await expect(findCard(page, "Input topics")).toContainText("retail.sales");
  await checkView(page);
});
