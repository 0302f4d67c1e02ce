import { expect, type Locator, type Page } from "@playwright/test";
import { checkView, clickButton, clickLink, expectTitle, findCard, findMenu, markup, signIn, test } from "./fixtures";
import { callApi, nameToken, placeOrder, sendEvent } from "./rig";

test.use({ viewport: { width: 390, height: 844 }, hasTouch: true });

const mei = [{ type: "loyalty", value: "shopper-mei", authenticated: true }];
const beacon = { uuid: "f7826da6-4fa2-4e98-8024-bc5b71e0893e", major: 1, minor: 7 };
const scarf = `Silk scarf ${markup}`;

async function stockStores(url: string) {
  const send = (type: string, fields: object) => sendEvent(url, { type, ...fields });
  for (const name of ["credit", "coupons"]) await send("policy.published", { name, [name]: { enabled: true } });
  await send("location", { location: "harbour", kind: "store", takes_returns: true, lat: 31.23, lon: 121.49 });
  await send("location", { location: "hill", kind: "store", lat: 31.25, lon: 121.47 });
  await send("staff", { staff: "g-1", role: "guide", location: "harbour" });
  await send("beacon", { beacon: `${beacon.uuid}/1/7`, location: "harbour", zone: "entrance" });
  await send("beacon", { beacon: `${beacon.uuid}/2/7`, location: "hill", zone: "entrance" });
  await send("campaign", { campaign: "autumn", coupons: true, budget: 10 });
  for (const [sku, name, size, location] of [
    ["coat-m", "Wool coat", "M", "harbour"],
    ["boot-38", "Chelsea boot", "38", "hill"],
    ["scarf", scarf, "", "harbour"],
  ]) {
    await send("product", { sku, name, variant: size ? [{ name: "size", value: size }] : [] });
    await send("stock.counted", { sku, location, quantity: 20 });
  }
}

/**
 * Sends a phone's pings from the store's door, until the returned function lets its owner leave for the other store.
 * Silence would end the visit only after minutes.
 */
function enterStore(url: string) {
  let heard = beacon;
  const ping = () => sendEvent(url, { type: "beacon.ping", device: "phone-of-mei", beacon: heard, rssi_dbm: -50 });
  const timer = setInterval(() => ping().catch(() => clearInterval(timer)), 500);
  return () => (heard = { ...beacon, major: 2 });
}

/** A coupon's code is told only in the record of its grant. */
async function claimCoupon(url: string): Promise<string> {
  const headers = { Authorization: `Bearer ${nameToken("admin")}` };
  const feed = await fetch(`${url}/v1/live?types=coupon.granted`, { headers });
  await sendEvent(url, { type: "coupon.claimed", campaign: "autumn", customer: [{ type: "loyalty", value: "li" }] });
  let text = "";
  for await (const chunk of feed.body?.pipeThrough(new TextDecoderStream()) ?? []) {
    const code = /"code":"(\w+)"/.exec((text += chunk))?.[1];
    if (code) return code;
  }
  throw new Error(`no coupon was granted: ${text}`);
}

/** Counts the taps of a job as the page gets them. */
async function countTaps(page: Page, job: () => Promise<void>): Promise<number> {
  const taps = await page.evaluateHandle(() => {
    const seen = { count: 0 };
    addEventListener("pointerdown", () => seen.count++, { capture: true });
    return seen;
  });
  await job();
  return taps.evaluate(({ count }) => count);
}

const findItem = (list: Locator, text: string) => list.getByRole("listitem").filter({ hasText: text });
const expectToast = (page: Page, text: string) => expect(page.getByRole("status").last()).toContainText(text);

async function serveCustomer(page: Page, url: string) {
  const alert = findItem(findCard(page, "Alerts"), "A customer who viewed Wool coat, M has entered the store.");
  await expect(alert).toContainText("In stock here");
  await expect(page.getByRole("main")).not.toContainText(/c-[0-9a-f]{4}/);
  await checkView(page);
  await clickButton(alert, "Acknowledge");
  await expect(alert).toContainText("You are on it");

  const looked = findCard(page, "Recent interests");
  const taps = await countTaps(page, async () => {
    await clickLink(alert, "Open card");
    await expect(findItem(looked, "Wool coat, M")).toContainText("In stock here");
  });
  expect(taps).toBeLessThanOrEqual(2);
  await expect(findItem(looked, "Chelsea boot, 38")).toContainText("Not here, but at hill");
  await checkView(page);

  await clickButton(page, "Record consent");
  await page.getByLabel("Contact method").selectOption("By e-mail");
  await page.getByLabel("Opt out").check();
  await checkView(page);
  await clickButton(page.getByRole("dialog"), "Record");
  await expect(findItem(findCard(page, "Consent"), "By e-mail")).toContainText("Opted out");
  const { consents } = await callApi(`${url}/v1/customers/loyalty/shopper-mei`);
  expect(consents).toContainEqual(expect.objectContaining({ purpose: "marketing", medium: "email", granted: false }));
}

async function findCustomer(page: Page) {
  await clickButton(page, "Find a customer");
  await page.getByLabel("Number or address").fill("shopper-mei");
  await clickButton(page.getByRole("dialog"), "Open card");
}

async function workOffOrders(page: Page, url: string) {
  const orders = findCard(page, "Orders");
  const dialog = page.getByRole("dialog");
  await expect(orders.getByRole("heading", { level: 3 })).toHaveText(["P-1", "W-1", "W-2"]);
  const pickup = findItem(orders, "P-1");
  await expect(pickup).toContainText(/Ready by.*Wool coat, M/s);
  const taps = await countTaps(page, async () => {
    await clickButton(pickup, "Mark ready");
    await clickButton(pickup, "Hand over");
    await checkView(page);
    await clickButton(dialog, "Confirm handover");
    await expect(pickup).toBeHidden();
  });
  expect(taps).toBeLessThanOrEqual(3);
  expect((await callApi(`${url}/v1/orders/P-1`)).pickup.state).toBe("collected");

  const parcel = findItem(orders, "W-1");
  await expect(parcel).toContainText(scarf);
  await clickButton(parcel, "Start picking");
  await expect(parcel).toContainText("Being picked");
  await clickButton(parcel, "Ship");
  await clickButton(dialog, "Confirm shipment");
  await expect(parcel).toBeHidden();
  expect((await callApi(`${url}/v1/orders/W-1`)).lines[0].shipped).toBe(1);

  await clickButton(findItem(orders, "W-2"), "Can’t find");
  await dialog.getByRole("checkbox").check();
  await dialog.getByRole("spinbutton").fill("1");
  await checkView(page);
  await clickButton(dialog, "Report as missing");
  await expectToast(page, "The missing items of order W-2 are reported.");
  await expect.poll(async () => (await callApi(`${url}/v1/orders/W-2`)).lines[0].failed).toBeGreaterThan(0);
}

async function takeReturn(page: Page, url: string) {
  const dialog = page.getByRole("dialog");
  await clickButton(page, "Take a return");
  await dialog.getByLabel("Order number").fill("P-9");
  await dialog.getByLabel("Item").fill("wool");
  await clickButton(dialog, "Record the return");
  await expect(dialog.getByRole("alert")).toHaveText("No order has this number.");
  await checkView(page);
  await dialog.getByLabel("Order number").fill("P-1");
  await clickButton(dialog, "Record the return");
  await expectToast(page, "The return of Wool coat, M is reported.");
  expect((await callApi(`${url}/v1/orders/P-1`)).lines[0].returned).toBe(1);
}

async function redeemCoupon(page: Page, code: string) {
  const dialog = page.getByRole("dialog");
  const check = async () => {
    await clickButton(page, "Check a coupon");
    await dialog.getByLabel("Coupon code").fill(code);
    await clickButton(dialog, "Check the code");
  };
  await check();
  await expect(dialog).toContainText("Campaign: autumn");
  await checkView(page);
  await clickButton(dialog, "Redeem");
  await expectToast(page, "The coupon is redeemed.");
  await check();
  await expect(dialog.getByRole("alert")).toHaveText("This coupon has been used already.");
  await clickButton(dialog, "Close");
}

test("a guide does the day's work on a phone", async ({ page, rig }) => {
  const { url } = await rig.startCluster(1);
  await stockStores(url);
  await sendEvent(url, { type: "consent.changed", identifiers: mei, purpose: "marketing", granted: true });
  const identifiers = [...mei, { type: "device", value: "phone-of-mei" }];
  await sendEvent(url, { type: "identity.linked", identifiers, authenticated: true, rule: "login" });
  for (const sku of ["coat-m", "coat-m", "boot-38"])
    await sendEvent(url, { type: "product.viewed", session: "s-1", channel: "own_online", customer: mei, sku });
  const leaveStore = enterStore(url);
  await placeOrder(url, "W-1", { sku: "scarf" });
  await placeOrder(url, "W-2", { sku: "scarf", quantity: 2 });
  await placeOrder(url, "P-1", { sku: "coat-m" }, { pickup: { location: "harbour" } });
  const sale = { receipt: "1", location: "harbour", staff: "g-1", channel: "own_store", currency: "CNY" };
  const lines = [{ line: 1, sku: "coat-m", quantity: 1, unit_price: "1290" }];
  await sendEvent(url, { type: "sale.completed", ...sale, lines });
  await sendEvent(url, { type: "stock.asked", sku: "boot-38", location: "harbour" });
  const code = await claimCoupon(url);
  const forbidden: string[] = [];
  page.on("response", (response) => {
    if (response.status() === 403) forbidden.push(response.url());
  });

  await signIn(page, url, "guide");
  await expectTitle(page, "Store");
  await clickButton(page, "Menu");
  await expect(findMenu(page).getByRole("link")).toHaveText(["Store", "Orders", "Stock"]);
  await clickButton(page, "Menu");
  await serveCustomer(page, url);
  const card = page.url();
  await clickLink(page.getByRole("main"), "Store");
  await findCustomer(page);
  await expect(page).toHaveURL(card);
  await clickLink(page.getByRole("main"), "Store");
  leaveStore();

  await workOffOrders(page, url);
  await takeReturn(page, url);
  await redeemCoupon(page, code);
  await expect(findCard(page, "Your attributed sales this month")).toContainText("CNY");

  const alert = findItem(findCard(page, "Alerts"), "A customer was here, and has left.");
  await clickButton(alert, "Record outcome");
  await page.getByLabel("They were not interested").check();
  await checkView(page);
  await clickButton(page.getByRole("dialog"), "Record");
  await expect(alert).toBeHidden();
  expect((await callApi(`${url}/v1/alerts?state=answered`)).items).toMatchObject([
    { outcome: "declined", staff: "g-1" },
  ]);
  await findCustomer(page);
  await expect(page.getByRole("dialog").getByRole("alert")).toContainText("No such customer is in the store now");
  await checkView(page);
  await page.goto(card);
  await expect(page.getByRole("main")).toContainText("This card is closed.");
  await checkView(page);
  expect(forbidden).toEqual([]);

  // A token for all locations chooses its store.
  await page.evaluate(() => sessionStorage.clear());
  await signIn(page, url, "admin");
  await page.goto(`${url}/#/store`);
  await checkView(page);
  await clickButton(findCard(page, "Choose your store"), "harbour");
  await expect(findCard(page, "Alerts")).toContainText("Chelsea boot, 38 is sold out here.");
  await page.evaluate(() => localStorage.setItem("language", "zh-CN"));
  await page.reload();
  await expect(findCard(page, "提醒")).toContainText("Chelsea boot, 38 在本店已售罄。");
  await checkView(page);
});
