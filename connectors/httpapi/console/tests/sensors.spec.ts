import { expect } from "@playwright/test";
import { checkView, clickLink, findCard, findRow, sendEvents, test } from "./fixtures";
import { callApi } from "./rig";

const location = "harbour";
const findAgo = (seconds: number) => new Date(Date.now() - seconds * 1000).toISOString();
const range = (count: number, from = 0) => Array.from({ length: count }, (_, index) => from + index);
const nameTag = (item: number, serial: number) => `urn:epc:id:sgtin:9521234.${String(item).padStart(6, "0")}.${serial}`;

function nameGtin(item: number) {
  const digits = `9521234${String(item).padStart(5, "0")}`;
  const sum = [...digits].reduce((total, digit, index) => total + Number(digit) * (index % 2 ? 3 : 1), 0);
  return digits + ((10 - (sum % 10)) % 10);
}

const openStore = (url: string, items: number, quantity: number) =>
  sendEvents(url, [
    { type: "location", location, kind: "store" },
    { type: "reader", reader: "gate", antenna: 1, location, zone: "door", role: "exit" },
    ...range(items).flatMap((item) => [
      { type: "product", sku: `coat-${item}`, gtin: nameGtin(item) },
      { type: "stock.counted", sku: `coat-${item}`, location, quantity },
    ]),
  ]);

test("a location shows what its exit has learned, and an alert its evidence", async ({ page, rig }) => {
  const url = await rig.startDev(["--no-sample"]);
  await openStore(url, 2, 30);
  const readAtExit = (epc: string, secondsAgo: number, rssi_dbm = "-45") =>
    sendEvents(url, [{ type: "tag.read", reader: "gate", antenna: 1, epc, rssi_dbm, time: findAgo(secondsAgo) }]);
  await page.goto(`${url}/#/places/${location}`);
  await clickLink(page, "Sensors");
  await expect(page.getByText("Nothing has been learned here yet")).toBeVisible();

  for (const minutes of [20, 18, 16, 14, 12]) await readAtExit(nameTag(1, 1), 60 * minutes, "-70");
  await expect(findRow(findCard(page, "Tags near an exit"), "coat-1")).toContainText("door");
  for (const serial of range(10)) {
    const lines = [{ line: 1, sku: "coat-0", quantity: 1, unit_price: "10", epcs: [nameTag(0, serial)] }];
    const sale = { type: "sale.completed", receipt: `R-${serial}`, channel: "own_store", currency: "CNY" };
    await sendEvents(url, [{ ...sale, location, lines, time: findAgo(20) }]);
    await readAtExit(nameTag(0, serial), 0);
  }
  await expect(findCard(page, "Learned from this location’s data")).toContainText("10 matched sales");
  await expect(findRow(findCard(page, "Exits"), "door")).toContainText(/10\s*-4\d\sdBm/);
  await checkView(page);

  await readAtExit(nameTag(1, 2), 30);
  const findOpen = async () => (await callApi(`${url}/v1/alerts?state=open&sku=coat-1`)).items;
  await expect.poll(findOpen).toHaveLength(1);
  const [{ id: paidLate }] = await findOpen();
  const lateLines = [{ line: 1, sku: "coat-1", quantity: 1, unit_price: "10", epcs: [nameTag(1, 2)] }];
  const lateSale = { type: "sale.completed", receipt: "R-late", channel: "own_store", currency: "CNY" };
  await sendEvents(url, [{ ...lateSale, location, lines: lateLines, time: findAgo(50) }]);
  await page.goto(`${url}/#/alerts/${paidLate}`);
  await expect(page.getByText("The goods were sold, shipped or transferred")).toBeVisible();
  await checkView(page);

  await readAtExit(nameTag(0, 20), 0, "-44");
  const findThefts = async () => (await callApi(`${url}/v1/alerts?kind=unsold_exit&sku=coat-0`)).items;
  await expect.poll(findThefts).toHaveLength(1);
  await page.goto(`${url}/#/alerts/${(await findThefts())[0].id}`);
  await expect(findCard(page, "Evidence")).toContainText(/Peak signal\s*-44\sdBm/);
  await checkView(page);

  // Departures more than five seconds apart are separate incidents.
  for (const serial of range(6, 21)) await readAtExit(nameTag(0, serial), 10 * (serial - 20));
  await page.goto(`${url}/#/alerts`);
  await clickLink(page, "POS offline");
  await expect(page.getByText("so theft alerts are on hold")).toBeVisible();
  await clickLink(page, location);
  await clickLink(page, "Sensors");
  await expect(page.getByText("Goods have left without a sale since")).toBeVisible();
  await expect(findCard(page, "Learned from this location’s data")).toContainText("Alerts on hold");
  await checkView(page);
});

test("a count shows its read rate, its unconfirmed units and the zones that it skipped", async ({ page, rig }) => {
  const url = await rig.startDev(["--no-sample"]);
  await callApi(`${url}/v1/policies`, { name: "stock", stock: { shelves: { count_grace_us: 1_000_000 } } });
  await openStore(url, 8, 10);
  async function countItems(session: string, items: number, missed = "") {
    await sendEvents(url, [{ type: "count.started", session, location }]);
    for (const item of range(items)) {
      const reads = range(10).map((serial) => nameTag(item, serial));
      const query = `reader=handheld&session=${session}&zone=${item < 4 ? "wall" : "backroom"}`;
      await callApi(`${url}/v1/events?${query}`, { reads: reads.filter((epc) => epc !== missed) });
    }
    await sendEvents(url, [{ type: "count.ended", session }]);
    await expect.poll(async () => (await callApi(`${url}/v1/counts/${session}`)).count.status).toBe("done");
  }
  await countItems("monday", 8);
  await countItems("tuesday", 8, nameTag(0, 0));
  await page.goto(`${url}/#/counts/tuesday`);
  await expect(page.getByText("Read rate").locator("../..")).toContainText("98.8%");
  await expect(findRow(page, "coat-0")).toContainText("1 unconfirmed, still promised");
  await expect(findRow(page, "coat-0")).not.toContainText("missing");
  await checkView(page);

  await countItems("wednesday", 4);
  await page.goto(`${url}/#/alerts`);
  await clickLink(page, "Incomplete count");
  await expect(page.getByText("Count wednesday read only")).toContainText("starting with backroom");
  await checkView(page);
  await clickLink(page, "wednesday");
  await expect(page.getByText("Count these zones again: backroom.")).toBeVisible();
  await checkView(page);
  await clickLink(page, location);
  await clickLink(page, "Counts");
  await expect(findRow(page, "wednesday")).toContainText("Incomplete");
  await sendEvents(url, [{ type: "count.started", session: "thursday", location }]);
  await expect(findRow(page, "thursday")).toContainText("In progress");
  await expect(findRow(page, "thursday")).not.toContainText("%");
  await checkView(page);
  await clickLink(page, "Sensors");
  await expect(findCard(page, "Learned from this location’s data")).toContainText(/Read rate\s*9\d/);
});
