import { expect, type Route } from "@playwright/test";
import {
  checkView,
  clickButton,
  clickLink,
  enterText,
  findRow,
  markup,
  openSection,
  sendEvents,
  signIn,
  test,
} from "./fixtures";
import { callApi, nameToken, placeOrder, sendEvent } from "./rig";

test("the queue is sorted by urgency across pages", async ({ page, rig }) => {
  const { url } = await rig.startCluster(1);
  const addMinutes = (minutes: number) => new Date(Date.now() + minutes * 60_000).toISOString();
  const vase = { line: 1, sku: "vase", quantity: 2, unit_price: "10" };
  const terms = { type: "order.placed", channel: "own_online", currency: "CNY", lines: [vase] };
  // The oldest has the highest number, so that neither the numbers nor the newest first give this order.
  const failed = Array.from({ length: 67 }, (_, index) => `F-${99 - index}`);
  await sendEvents(url, [
    { type: "product", sku: "vase", name: `Vase ${markup}` },
    { type: "stock.counted", sku: "lamp", location: "harbour", quantity: 1 },
    ...failed.map((order, index) => ({ ...terms, order, time: addMinutes(index - 100) })),
  ]);
  const lines = ["vase", "bowl", "jug", "tray", "cup"].map((sku, index) => ({ ...vase, sku, line: index + 1 }));
  const promise = addMinutes(600);
  await placeOrder(url, "promised", {}, { lines, promised_by: promise });
  await placeOrder(url, "paused", { sku: "lamp" });
  await sendEvent(url, { type: "order.intervened", order: "paused", action: "hold", author: "ann", reason: "unpaid" });
  await expect.poll(async () => (await callApi(`${url}/v1/orders?at_risk=true&limit=99`)).items).toHaveLength(69);

  await signIn(page, url, "desk");
  await openSection(page, "Orders");
  await clickLink(page, "At risk");
  const numbers = page.locator("td[data-label=Order]");
  const queue = ["promised", ...failed, "paused"];
  await expect(numbers).toHaveText(queue.slice(0, 25));
  await expect(findRow(page, "promised")).toContainText(`2 × Vase ${markup}`);
  await expect(findRow(page, "promised")).toContainText(/2 × jug\s*2 more lines.*Promised by/s);
  const deadline = await findRow(page, "promised").locator("[data-label=Deadline] time").getAttribute("datetime");
  expect(Date.parse(deadline ?? "")).toBe(Date.parse(promise));
  await checkView(page);
  await clickLink(page, "Next page");
  await expect(numbers).toHaveText(queue.slice(25, 50));
  await clickLink(page, "Next page");
  await expect(numbers).toHaveText(queue.slice(50));
  await page.getByLabel("Risk reason").selectOption("held");
  await expect(numbers).toHaveText(["paused"]);

  await test.step("a cluster that can't sort yet still has a queue", async () => {
    await page.route(/sort=urgency/, (route) => route.fulfill({ status: 422, json: { code: "level_needed" } }));
    await page.getByLabel("Risk reason").selectOption("failed");
    await expect(page.getByText("The newest orders come first")).toBeVisible();
    await expect(numbers.nth(1)).toHaveText("F-33");
  });
});

test("the order desk acts on many orders at once", async ({ page, rig }) => {
  const { url } = await rig.startCluster(1);
  await sendEvents(url, [
    { type: "product", sku: "lamp", name: "Desk lamp" },
    { type: "location", location: "harbour", kind: "store", shipping_cost: "1" },
    { type: "location", location: "hill", kind: "store", shipping_cost: "2" },
    { type: "location", location: "river", kind: "store", shipping_cost: "3" },
    ...["harbour", "hill", "river"].map((location) => ({ type: "stock.counted", sku: "lamp", location, quantity: 4 })),
  ]);
  const orders = ["A", "B", "C", "D"];
  for (const order of orders) await placeOrder(url, order, { sku: "lamp" });
  const readOrder = (order: string) => callApi(`${url}/v1/orders/${order}`);
  const listPlaces = () =>
    Promise.all(orders.map(async (order) => (await readOrder(order)).lines[0].parts[0]?.location));
  const dialog = page.getByRole("dialog");
  const results = dialog.getByRole("listitem");
  async function actOn(selected: string[], action: string) {
    for (const order of selected) await page.getByLabel(`Select ${order}`, { exact: true }).check();
    await clickButton(page, action);
  }
  await signIn(page, url, "desk");
  await openSection(page, "Orders");
  await expect(findRow(page, "Desk lamp")).toContainText("Ship by");

  await test.step("a retry after a lost response moves no order twice", async () => {
    const loseResponse = async (route: Route) => {
      await route.fetch();
      await route.abort();
    };
    await page.route(/orders\/B\/interventions/, loseResponse, { times: 1 });
    await actOn(["A", "B", "C"], "Re-source");
    await dialog.getByLabel("Reason").fill(markup);
    await clickButton(dialog, "Re-source 3 orders");
    await expect(results).toHaveText([/B\s*Not confirmed/, /C\s*Not tried yet/, /A\s*Succeeded.*hill, at a cost of/s]);
    await checkView(page);
    await clickButton(dialog, "Done");
    // An action on another order must not take the place of the one that is unconfirmed.
    await clickButton(page, "Clear the selection");
    await actOn(["C"], "Re-source");
    await dialog.getByLabel("Reason").fill("flood");
    await clickButton(dialog, "Re-source 1 order");
    await expect(dialog).toContainText("1 of 1 changed");
    await clickButton(dialog, "Done");
    await actOn(["B"], "Re-source");
    await dialog.getByLabel("Reason").fill("flood");
    await clickButton(dialog, "Re-source 1 order");
    await expect(dialog).toContainText("1 of 1 changed");
    await clickButton(dialog, "Done");
    expect(await listPlaces()).toEqual(["hill", "hill", "hill", "harbour"]);
  });

  await test.step("the first selected orders get scarce stock, and the others can be retried", async () => {
    await sendEvent(url, { type: "stock.counted", sku: "lamp", location: "river", quantity: 2 });
    await actOn(["D", "A", "B"], "Move");
    await page.getByLabel("New location").fill("river");
    await dialog.getByLabel("Reason").fill("closer");
    await clickButton(dialog, "Move 3 orders");
    await expect(results).toHaveText([/B\s*Not changed.*river: 0 to promise/s, /D\s*Succeeded/, /A\s*Succeeded/]);
    await expect(page.getByText("1 selected")).toBeVisible();
    await checkView(page);
    await sendEvent(url, { type: "stock.received", sku: "lamp", location: "river", quantity: 1 });
    await clickButton(dialog, "Retry 1 order");
    await expect(dialog).toContainText("3 of 3 changed");
    await checkView(page);
    await clickButton(dialog, "Done");
    expect(await listPlaces()).toEqual(["river", "river", "hill", "river"]);
  });

  await test.step("hold, release and cancel", async () => {
    await clickButton(page, "Select this page");
    await checkView(page);
    await clickButton(page, "Hold");
    await dialog.getByLabel("Reason").fill("unpaid");
    await clickButton(dialog, "Hold 4 orders");
    await expect(dialog).toContainText("4 of 4 changed");
    await clickButton(dialog, "Done");
    await clickLink(page, "At risk");
    await actOn(["A"], "Release");
    await dialog.getByLabel("Reason").fill("paid");
    await clickButton(dialog, "Release 1 order");
    await expect(dialog).toContainText("1 of 1 changed");
    await clickButton(dialog, "Done");
    await actOn(["B", "C", "D"], "Cancel orders");
    await expect(dialog.getByRole("list")).toBeFocused(); // so a second press of Enter cancels nothing
    await checkView(page);
    await sendEvent(url, { type: "order.shipped", order: "C" });
    await clickButton(dialog, "Cancel 3 orders");
    await expect(results).toHaveText([
      /C\s*Not changed.*shipped or cancelled already/s,
      /B.*cancelled/s,
      /D.*cancelled/s,
    ]);
    await clickButton(dialog, "Done");
    await expect(page.getByText("No order here needs attention.")).toBeVisible();
    expect(await listPlaces()).toEqual(["river", undefined, undefined, undefined]);
  });

  expect((await callApi(`${url}/v1/dead-letters`)).dead_letters).toEqual([]);
});

test.describe(() => {
  test.use({ locale: "zh-CN" });

  test("in Chinese, the order desk holds several orders", async ({ page, rig }) => {
    const { url } = await rig.startCluster(1);
    await sendEvents(url, [
      { type: "location", location: "harbour", kind: "store", name: "外滩店" },
      { type: "product", sku: "lamp", name: "台灯" },
      { type: "stock.counted", sku: "lamp", location: "harbour", quantity: 9 },
    ]);
    await placeOrder(url, "calm", { sku: "lamp" });
    await placeOrder(url, "late", { sku: "lamp" }, { promised_by: new Date(Date.now() + 2000).toISOString() });
    await sendEvent(url, { type: "order.intervened", order: "late", action: "hold", author: "ann", reason: "unpaid" });
    await page.goto(`${url}/#/orders`);
    await enterText(page, "令牌", nameToken("desk"));
    await expect(findRow(page, "late")).toContainText("已超时：承诺时间");
    await expect(findRow(page, "calm")).toContainText("外滩店");
    await clickButton(page, "选择本页");
    await checkView(page);
    await clickButton(page, "暂停");
    const dialog = page.getByRole("dialog");
    await dialog.getByRole("textbox").fill("未付款");
    await clickButton(dialog, "暂停 2 个订单");
    await expect(dialog.getByRole("listitem")).toHaveText([/late\s*未变更.*已处于暂停状态/s, /calm\s*成功/]);
    await checkView(page);
  });
});
