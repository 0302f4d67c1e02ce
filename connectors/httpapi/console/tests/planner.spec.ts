import { expect, type Locator, type Page } from "@playwright/test";
import { readFile } from "node:fs/promises";
import { checkView, clickButton, enterText, findCard, findRow, openSection, test } from "./fixtures";
import { callApi } from "./rig";

async function download(page: Page, card: Locator, button: string) {
  const saved = page.waitForEvent("download");
  await clickButton(card, button);
  return (await readFile(await (await saved).path(), "utf8")).trim();
}

function parseCsv(text: string): Record<string, string | undefined>[] {
  const splitFields = (line: string) =>
    [...`${line},`.matchAll(/(?:"([^"]*)"|([^,]*)),/g)].map(([, quoted, plain]) => quoted ?? plain);
  const [names = [], ...rows] = text.split("\r\n").map(splitFields);
  return rows.map((fields) => Object.fromEntries(names.map((name, index) => [name, fields[index]])));
}

const findTime = (hours: number) => new Date(Date.parse("2026-03-02T00:00Z") + hours * 3600e3).toISOString();

/** Ten days in which harbour sells 4 mugs and 2 kg of coffee a day. Only the depot has more mugs, and nobody more coffee. */
function listTrade() {
  const count = (sku: string, location: string, quantity: number, pool?: string) => ({
    type: "stock.counted",
    sku,
    location,
    pool,
    quantity,
  });
  const opening = [
    { type: "location", location: "harbour", name: "Harbour Street", kind: "store" },
    { type: "location", location: "depot", name: "Central depot", kind: "warehouse" },
    { type: "product", sku: "mug", name: "Mug", price: "10", currency: "CNY" },
    { type: "product", sku: "coffee", name: "Coffee", decimals: 3 },
    { type: "price", sku: "coffee", channel: "own_store", price: "80", currency: "CNY" },
    { type: "price", sku: "coffee", channel: "own_online", price: "90", currency: "CNY" },
    count("mug", "harbour", 45),
    count("mug", "depot", 200, "bulk"),
    count("coffee", "harbour", 21_500),
  ];
  const lines = [
    { line: 1, sku: "mug", quantity: 1, unit_price: "10" },
    { line: 2, sku: "coffee", quantity: 500, decimals: 3, unit_price: "80" },
  ];
  const sale = { type: "sale.completed", location: "harbour", channel: "own_store", currency: "CNY", lines };
  return [
    ...opening.map((event) => ({ ...event, time: findTime(0) })),
    ...Array.from({ length: 40 }, (_, n) => ({ ...sale, receipt: `R-${n}`, time: findTime(3 + 6 * n) })),
    ...[239, 240, 241].map((hours) => ({ type: "product", sku: "clock", name: `${hours}`, time: findTime(hours) })),
  ];
}

test("a planner can carry out each proposal from the export alone", async ({ page, rig }) => {
  const url = await rig.startDev(["--clock=replay"]);
  await callApi(`${url}/v1/policies`, { name: "stock", stock: { proposals: { enabled: true, max_pause_us: 3600e6 } } });
  rig.replayEvents(url, listTrade());
  const readMugs = async () => (await callApi(`${url}/v1/proposals?kind=transfer`)).items[0]?.stock?.available;
  await expect.poll(readMugs).toBe(5);

  await page.goto(url);
  await openSection(page, "Proposals");
  const [worklist, all] = [findCard(page, "Worklist"), findCard(page, "All proposals")];

  await test.step("a price has both amounts and no quantity", async () => {
    await expect(findRow(worklist, "coffee")).toContainText(/from 80\.00\sCNY to 88\.00\sCNY\s+· Own store/);
    await expect(findRow(worklist, "coffee")).not.toContainText("×");
    await checkView(page);
    await clickButton(findRow(worklist, "coffee"), "Accept");
    await expect(findRow(all, "Accepted")).toContainText(
      /from 80\.00\sCNY to 88\.00\sCNY\s+· Own store.*Stock as of 12 Mar 2026/s,
    );
  });

  await test.step("the export has every figure", async () => {
    const rows = parseCsv(await download(page, all, "Export all as CSV"));
    const findKind = (wanted: string) => rows.find(({ kind }) => kind === wanted);
    expect(findKind("price_up")).toMatchObject({
      sku: "coffee",
      state: "accepted",
      current_price: "80.00",
      proposed_price: "88.00",
      currency: "CNY",
      channels: "own_store",
      proposed_quantity: "",
      accepted_quantity: "",
    });
    expect(findKind("transfer")).toMatchObject({
      sku: "mug",
      location: "harbour",
      pool: "store",
      from: "depot",
      from_pool: "bulk",
      proposed_quantity: expect.stringMatching(/^\d+$/),
      available: "5",
      from_available: "200",
      from_sold_per_day: "0",
      proposed_price: "",
    });
    expect(Number(findKind("transfer")?.sold_per_day)).toBeCloseTo(4, 1);
    expect(findKind("replenish")).toMatchObject({ sku: "coffee", available: "1.5", in_transit: "0" });
    expect(Number(findKind("replenish")?.sold_per_day)).toBeCloseTo(2, 1);
  });

  await test.step("refills show stock and sales rate", async () => {
    await enterText(page, "Location", "harbour");
    await expect(findRow(worklist, "mug")).toContainText(
      /from pool bulk.*5 available, [34][.\d]* sold per day\s*Sender: 200 available, 0 sold per day/s,
    );
    await expect(findRow(worklist, "coffee")).toContainText(/1\.5 available, [12][.\d]* sold per day/);
    await checkView(page);
    const rows = parseCsv(await download(page, all, "Export rows"));
    expect(rows.find((row) => row.Item === "mug")).toMatchObject({
      Available: "5",
      "Sold per day": expect.stringMatching(/^[34]/),
    });
  });
});
