import { expect } from "@playwright/test";
import { checkView, clickButton, clickLink, findCard, findRow, sendEvents, test } from "./fixtures";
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

const describeStore = (items: number, quantity: number) => [
  { type: "location", location, kind: "store" },
  { type: "reader", reader: "gate", antenna: 1, location, zone: "door", role: "exit" },
  ...range(items).flatMap((item) => [
    { type: "product", sku: `coat-${item}`, gtin: nameGtin(item) },
    { type: "stock.counted", sku: `coat-${item}`, location, quantity },
  ]),
];

function describeSale(item: number, serial: number) {
  const lines = [{ line: 1, sku: `coat-${item}`, quantity: 1, unit_price: "10", epcs: [nameTag(item, serial)] }];
  return {
    type: "sale.completed",
    receipt: `R-${item}-${serial}`,
    channel: "own_store",
    currency: "CNY",
    location,
    lines,
  };
}

test("a location shows what its exit has learned, and an alert its evidence", async ({ page, rig }) => {
  const url = await rig.startDev(["--no-sample"]);
  await sendEvents(url, describeStore(2, 30));
  const readAtExit = (epc: string, secondsAgo: number, rssi_dbm = "-45") =>
    sendEvents(url, [{ type: "tag.read", reader: "gate", antenna: 1, epc, rssi_dbm, time: findAgo(secondsAgo) }]);
  await page.goto(`${url}/#/places/${location}`);
  await clickLink(page, "Sensors");
  await expect(page.getByText("Nothing has been learned here yet")).toBeVisible();

  for (const minutes of [20, 18, 16, 14, 12]) await readAtExit(nameTag(1, 1), 60 * minutes, "-70");
  await expect(findRow(findCard(page, "Tags near an exit"), "coat-1")).toContainText("door");
  for (const serial of range(10)) {
    await sendEvents(url, [{ ...describeSale(0, serial), time: findAgo(20) }]);
    await readAtExit(nameTag(0, serial), 0);
  }
  await expect(findCard(page, "Learned from this location’s data")).toContainText("10 matched sales");
  await expect(findRow(findCard(page, "Exits"), "door")).toContainText(/10\s*-4\d\sdBm/);
  await checkView(page);

  await readAtExit(nameTag(1, 2), 30);
  const findOpen = async () => (await callApi(`${url}/v1/alerts?state=open&sku=coat-1`)).items;
  await expect.poll(findOpen).toHaveLength(1);
  const [{ id: paidLate }] = await findOpen();
  await sendEvents(url, [{ ...describeSale(1, 2), time: findAgo(50) }]);
  await page.goto(`${url}/#/alerts/${paidLate}`);
  await expect(page.getByText("The goods were sold, shipped or transferred")).toBeVisible();
  await checkView(page);

  await readAtExit(nameTag(0, 20), 0, "-44");
  const findThefts = async () => (await callApi(`${url}/v1/alerts?kind=unsold_exit&sku=coat-0`)).items;
  await expect.poll(findThefts).toHaveLength(1);
  await page.goto(`${url}/#/alerts/${(await findThefts())[0].id}`);
  await expect(findCard(page, "Evidence")).toContainText(/Peak signal\s*-44\sdBm/);
  await checkView(page);

  await page.goto(`${url}/#/places/${location}?view=shelves`);
  await expect(findRow(page, "coat-0")).toContainText("1 left through an exit unpaid");
  await expect(findRow(page, "coat-0")).not.toContainText("missing");
  await checkView(page);
});

test("an offline POS is reported, and the alerts that it has delayed say so", async ({ page, rig }) => {
  const url = await rig.startDev(["--clock=replay"]);
  const at = (minute: number) => new Date(Date.UTC(2026, 2, 2, 9, minute)).toISOString();
  const sell = (minute: number) => ({ ...describeSale(0, minute), time: at(minute) });
  const leave = (minute: number) => ({
    type: "tag.read",
    reader: "gate",
    antenna: 1,
    epc: nameTag(0, minute),
    time: at(minute + 1),
  });
  rig.replayEvents(url, [
    ...describeStore(1, 30).map((event) => ({ ...event, time: at(0) })),
    ...range(10, 1).flatMap((minute) => [sell(minute), leave(minute)]),
    ...range(7, 15).map(leave),
  ]);
  await page.goto(`${url}/#/alerts`);
  await clickLink(page, "POS offline");
  await expect(page.getByText("so theft alerts are on hold")).toBeVisible();
  await clickLink(page, location);
  await clickLink(page, "Sensors");
  await expect(page.getByText("Goods have left without a sale since")).toBeVisible();
  await expect(findCard(page, "Learned from this location’s data")).toContainText("Alerts on hold");
  await checkView(page);

  // The POS reports again, but has no sales for the goods that left meanwhile.
  rig.replayEvents(
    url,
    [40, 60].flatMap((minute) => [sell(minute), leave(minute)]),
  );
  await page.goto(`${url}/#/alerts`);
  await expect(page.getByText(/The alert waited \d+ min for the offline POS/).first()).toBeVisible();
  await page.goto(`${url}/#/store`);
  await clickButton(findCard(page, "Choose your store"), location);
  await expect(findCard(page, "Alerts")).toContainText("coat-0 passed the exit unsold earlier, at 2 Mar 2026");
  await expect(findCard(page, "Alerts")).not.toContainText("on hold");
  await checkView(page);
  await page.goto(`${url}/#/alerts?state=withdrawn`);
  await clickLink(page, "POS offline");
  await expect(page.getByText("Sales are arriving from the POS again")).toBeVisible();
  await expect(page.getByText("so theft alerts resume")).toBeVisible();
  await checkView(page);
});

test("a count shows its read rate, its unconfirmed units and the zones that it skipped", async ({ page, rig }) => {
  const url = await rig.startDev(["--no-sample"]);
  await callApi(`${url}/v1/policies`, { name: "stock", stock: { shelves: { count_grace_us: 1_000_000 } } });
  await sendEvents(url, describeStore(8, 10));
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

test("a shared GTIN is an alert until it is corrected", async ({ page, rig }) => {
  const url = await rig.startDev(["--no-sample"]);
  await sendEvents(url, [...describeStore(1, 3), { type: "product", sku: "parka", gtin: nameGtin(0) }]);
  await page.goto(`${url}/#/alerts`);
  await expect(findRow(page, "Shared GTIN")).toContainText("Products coat-0, parka share GTIN");
  await clickLink(page, "Shared GTIN");
  await expect(findCard(page, "How to correct it")).toContainText("parka");
  await checkView(page);
  await sendEvents(url, [{ type: "product", sku: "parka", gtin: nameGtin(1) }]);
  await expect(page.getByText("The master data has been corrected")).toBeVisible();
  await checkView(page);
});
