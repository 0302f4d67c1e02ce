import { expect, type Page } from "@playwright/test";
import { readFile } from "node:fs/promises";
import {
  checkView,
  clickButton,
  clickLink,
  enterText,
  findCard,
  findRow,
  markup,
  openSection,
  signIn,
  test,
} from "./fixtures";
import { callApi, placeOrder, sendEvent } from "./rig";

const sendAll = (url: string, events: object[]) =>
  callApi(
    `${url}/v1/events`,
    events.map((event) => ({ id: crypto.randomUUID(), ...event })),
  );

/** Waits until the preview names a place, and returns its cost. */
async function readPreview(page: Page, place: string) {
  const preview = findCard(page, "Cost afterwards");
  await expect(preview).toContainText(place);
  return parseFloat(await preview.locator("strong").innerText());
}

async function confirm(page: Page, button: string) {
  await page.getByLabel("Reason").fill(markup);
  await clickButton(page.getByRole("dialog"), button);
  await expect(page.getByRole("dialog")).toBeHidden();
}

test("an order shows its parcels and returns", async ({ page, rig }) => {
  const { url } = await rig.startCluster(1);
  await sendAll(url, [
    { type: "location", location: "harbour", kind: "store", takes_returns: true },
    { type: "stock.counted", sku: "lamp", location: "harbour", quantity: 9 },
  ]);
  await placeOrder(url, "lamps", { sku: "lamp", quantity: 3 });
  const about = { order: "lamps", location: "harbour", lines: [{ line: 1, sku: "lamp", quantity: 1 }] };
  await sendEvent(url, { ...about, type: "order.shipped", document: "P-1", carrier: "Post", tracking_number: markup });
  await sendEvent(url, { ...about, type: "order.shipped", document: "P-2" });
  await sendEvent(url, { ...about, type: "shipment.voided", document: "P-2" });
  await sendEvent(url, { ...about, type: "return.received", document: "R-1", reason: "damaged" });
  await sendEvent(url, { ...about, type: "return.received", document: "R-2" });
  await signIn(page, url, "admin");
  await openSection(page, "Orders");
  await clickLink(page, "lamps");
  await expect(findCard(page, "Shipments").getByRole("listitem")).toContainText([`Post ${markup}`, /voided.*P-2/is]);
  await expect(findCard(page, "Returns of this order").getByRole("listitem")).toContainText([
    /R-1.*damaged/is,
    /Waiting for its shipment.*R-2/s,
  ]);
  await checkView(page);
});

test("the order desk works through the orders at risk", async ({ page, rig }) => {
  const { url } = await rig.startCluster(1);
  const places = Object.entries({ harbour: "1", hill: "2", market: "3.5", river: "7" });
  await sendAll(url, [
    { type: "product", sku: "lamp", name: markup },
    ...places.map(([location, shipping_cost]) => ({ type: "location", location, kind: "store", shipping_cost })),
    ...places.map(([location]) => ({ type: "stock.counted", sku: "lamp", location, quantity: 1 })),
  ]);
  await placeOrder(url, "lacking", { sku: "vase" });
  await placeOrder(url, "calm", { sku: "lamp" });
  await placeOrder(url, "paused", { sku: "lamp" });
  await sendEvent(url, { type: "order.intervened", order: "paused", action: "hold", author: "ann", reason: markup });
  const readOrder = (order: string) => callApi(`${url}/v1/orders/${order}`);
  const readCost = async (order: string) => Number((await readOrder(order)).decisions.at(-1).cost.total);
  const dialog = page.getByRole("dialog");

  await signIn(page, url, "desk");
  await openSection(page, "Orders");
  await clickLink(page, "At risk");
  await expect(page.locator("tbody tr")).toHaveText([/lacking.*Units could not be allocated/s, /paused.*On hold/s]);
  await checkView(page);

  await test.step("source again, once there is stock", async () => {
    await clickLink(page, "lacking");
    await clickButton(page, "Re-source");
    await expect(dialog).toContainText("no other place can serve it");
    await expect(dialog.getByRole("button", { name: "Re-source the order" })).toBeDisabled();
    await checkView(page);
    await clickButton(dialog, "Close");
    await sendEvent(url, { type: "stock.counted", sku: "vase", location: "river", quantity: 1 });
    await clickButton(page, "Re-source");
    const cost = await readPreview(page, "river");
    expect((await readOrder("lacking")).lines[0].failed).toBe(1);
    await confirm(page, "Re-source the order");
    expect(await readCost("lacking")).toBe(cost);
  });

  await test.step("release, and move away from the last unit of a place", async () => {
    await page.goBack();
    await clickLink(page, "paused");
    await expect(page.getByText(`ann put the order on hold: ${markup}`)).toBeVisible();
    await checkView(page);
    await clickButton(page, "Release");
    expect(await readPreview(page, "hill")).toBe(await readCost("paused"));
    await confirm(page, "Release the order");
    expect((await readOrder("paused")).hold).toBeFalsy();

    await clickButton(page, "Move");
    await expect(findCard(page, "Cost now")).toContainText((await readCost("paused")).toFixed(2));
    await page.getByLabel("New location").fill("harbour"); // another order has its lamp
    await expect(dialog).toContainText("This is not possible now");
    await clickButton(dialog, "market");
    const cost = await readPreview(page, "market");
    await expect(findCard(page, "Cost afterwards")).toContainText(/1\.50.*more/);
    await checkView(page);
    await confirm(page, "Move the order");
    expect(await readCost("paused")).toBe(cost);
    await expect(findCard(page, "Order history")).toContainText(`By desk: ${markup}`);
  });

  await test.step("hold and cancel", async () => {
    await clickButton(page, "Hold");
    await confirm(page, "Hold the order");
    expect((await readOrder("paused")).hold).toMatchObject({ author: "desk", reason: markup });
    await clickButton(page, "Cancel order");
    await expect(dialog.getByRole("button", { name: "Keep the order" })).toBeFocused();
    expect(await readPreview(page, "Nothing is reserved")).toBe(0);
    await checkView(page);
    await clickButton(dialog, "Cancel the order");
    await expect(findCard(page, "Order lines")).toContainText("1 cancelled");
    await expect(page.getByRole("button", { name: "Move" })).toBeHidden();
    expect((await readOrder("paused")).reserved).toBe(0);
    await expect(page.getByText("This order is cancelled")).toBeVisible();
    await expect(page.getByText("This order is on hold")).toBeHidden();
    await checkView(page);
  });

  await page.goBack();
  await expect(page.getByText("No order here needs attention.")).toBeVisible();
});

test("a shelf shows its history in pages", async ({ page, rig }) => {
  const { url } = await rig.startCluster(1);
  const shelf = { sku: "tea", location: "harbour" };
  await sendAll(url, [
    { type: "product", sku: "tea", name: "Green tea", decimals: 3 },
    { type: "stock.counted", ...shelf, quantity: 1500, document: markup },
  ]);
  await sendAll(
    url,
    Array.from({ length: 25 }, (_, index) => ({
      type: "stock.received",
      ...shelf,
      quantity: 250,
      document: `D-${index}`,
    })),
  );
  await signIn(page, url, "store");
  await openSection(page, "Stock");
  await clickLink(page, "tea");
  await clickLink(page, "History");
  const rows = findCard(page, "History at harbour").locator("tbody tr");
  await expect(rows).toHaveCount(25);
  await expect(rows.first()).toContainText(/Delivered by a supplier.*D-24\s*\+0\.25\s*7\.75/s);
  await clickLink(page, "Next page");
  await expect(rows).toHaveText([/Counted.*\+1\.5/s]);
  await expect(rows).toContainText(markup);
  await checkView(page);
  await clickLink(page, "Show all locations");
  await expect(findCard(page, "By location")).toContainText("7.75");
});

test("the planner changes, answers and exports proposals", async ({ page, rig }) => {
  const { url } = await rig.startCluster(1);
  const mugs = Array.from({ length: 26 }, (_, index) => `mug-${index + 10}`);
  const price = { price: "10", currency: "CNY" };
  const quickly = { enabled: true, min_pause_us: 1e6, max_pause_us: 2e6, min_demand: 1 };
  await callApi(`${url}/v1/policies`, { name: "stock", stock: { proposals: quickly } });
  await callApi(`${url}/v1/policies`, { name: "worklists", worklists: { max_items: 4 } });
  await sendAll(url, [
    { type: "location", location: "harbour", kind: "store" },
    { type: "product", sku: "coffee", name: markup, decimals: 3, ...price },
    ...mugs.map((sku) => ({ type: "product", sku, ...price })),
  ]);
  await sendAll(url, [
    { type: "stock.asked", sku: "coffee", location: "harbour", quantity: 7500 },
    ...mugs.map((sku) => ({ type: "stock.asked", sku, location: "harbour", quantity: 6 })),
  ]);
  const listProposals = async (state: string) => (await callApi(`${url}/v1/proposals?limit=100&state=${state}`)).items;
  await expect.poll(() => listProposals("open")).toHaveLength(27);

  await signIn(page, url, "planner");
  await openSection(page, "Proposals");
  await enterText(page, "Location", "harbour");
  const [worklist, all] = [findCard(page, "Worklist"), findCard(page, "All proposals")];

  await test.step("accept another weight, and correct it", async () => {
    await clickButton(findRow(worklist, "coffee"), "Change the quantity");
    await expect(page.getByLabel("Quantity by weight")).toHaveValue("7.5");
    await checkView(page);
    await enterText(page, "Quantity by weight", "2");
    await expect(worklist).toContainText(/20\.00\sCNY spent today/);
    await expect(findRow(all, "coffee")).toContainText("7.5 proposed");
    await clickButton(findRow(all, "coffee"), "Change the quantity");
    await enterText(page, "Quantity by weight", "1.255");
    await expect(worklist).toContainText(/12\.55\sCNY spent today/);
    await expect.poll(() => listProposals("accepted")).toMatchObject([{ quantity: 7500, answer: { quantity: 1255 } }]);
  });

  await test.step("answer several, of which one has ended meanwhile", async () => {
    for (const sku of ["mug-10", "mug-11"]) await all.getByLabel(`Select ${sku}`).check();
    await clickLink(all, "Next page");
    await all.getByLabel("Select mug-35").check();
    await sendEvent(url, { type: "stock.received", sku: "mug-11", location: "harbour", quantity: 50 });
    await expect.poll(() => listProposals("open")).toHaveLength(25);
    await clickButton(all, "Accept selected");
    await expect(all.getByRole("alert")).toContainText(
      /1 proposal could not be updated.*mug-11.*This proposal no longer applies/s,
    );
    await expect(all).toContainText("1 selected");
    await expect.poll(() => listProposals("accepted")).toHaveLength(3);
    await checkView(page);
    await clickButton(all, "Clear the selection");
    await clickLink(all, "First page");
    await page.getByLabel("State").selectOption("open");
    await enterText(page, "Item", "mug-2");
    await expect(all.locator("tbody tr")).toHaveCount(10);
    await clickButton(all, "Select this page");
    await clickButton(all, "Decline selected");
    await expect.poll(() => listProposals("declined")).toHaveLength(10);
  });

  await test.step("export more than one page", async () => {
    await page.getByLabel("State").selectOption("");
    await enterText(page, "Item", "");
    // A page of the export is longer than a test can afford.
    await page.route(/proposals.*limit=1000/, (route) =>
      route.continue({ url: route.request().url().replace("limit=1000", "limit=10") }),
    );
    const download = page.waitForEvent("download");
    await clickButton(all, "Export all as CSV");
    const lines = (await readFile(await (await download).path(), "utf8")).trim().split("\r\n");
    expect(lines).toHaveLength(1 + 26);
    expect(lines[0]).toContain("state,proposed_quantity,accepted_quantity");
    expect(lines[1]).toMatch(/^add,coffee,.*bold.*,accepted,7\.5,1\.255,/);
    expect(lines[2]).toMatch(/^add,mug-10,.*,accepted,6,6,/);
    expect(lines[3]).toMatch(/^add,mug-12,.*,open,6,,/);
  });
});
