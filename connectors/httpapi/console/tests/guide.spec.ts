import { expect, type Locator, type Page, type Route } from "@playwright/test";
import { checkView, clickButton, clickLink, expectTitle, findCard, findMenu, markup, signIn, test } from "./fixtures";
import { callApi, nameToken, placeOrder, sendEvent } from "./rig";
import { denyCamera, holdBeforeCamera, scanScreen, scanWithWedge } from "./scanning";

test.use({ viewport: { width: 390, height: 844 }, hasTouch: true });

const mei = [{ type: "loyalty", value: "shopper-mei", authenticated: true }];
const beacon = { uuid: "f7826da6-4fa2-4e98-8024-bc5b71e0893e", major: 1, minor: 7 };
const soldAt = new Date().toISOString();
const scarf = `Silk scarf ${markup}`;

async function stockStores(url: string) {
  const send = (type: string, fields: object) => sendEvent(url, { type, ...fields });
  for (const name of ["credit", "coupons"]) await send("policy.published", { name, [name]: { enabled: true } });
  await send("location", {
    location: "harbour",
    name: "Harbour Mall",
    kind: "store",
    takes_returns: true,
    lat: 31.23,
    lon: 121.49,
  });
  await send("location", { location: "hill", name: "Hill Street", kind: "store", lat: 31.25, lon: 121.47 });
  await send("staff", { staff: "g-1", role: "guide", location: "harbour" });
  await send("beacon", { beacon: `${beacon.uuid}/1/7`, location: "harbour", zone: "entrance" });
  await send("beacon", { beacon: `${beacon.uuid}/2/7`, location: "hill", zone: "entrance" });
  await send("campaign", { campaign: "autumn", coupons: true, budget: 10, discount_amount: "50", currency: "CNY" });
  for (const [sku, name, size, location] of [
    ["coat-m", "Wool coat", "M", "harbour"],
    ["boot-38", "Chelsea boot", "38", "hill"],
    ["scarf", scarf, "", "harbour"],
  ]) {
    await send("product", {
      sku,
      name,
      price: "1290",
      currency: "CNY",
      variant: size ? [{ name: "size", value: size }] : [],
    });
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
  await expect(findItem(looked, "Chelsea boot, 38")).toContainText("Not here, but at Hill Street");
  await expect(findItem(looked, "Wool coat, M")).toContainText(/1,290\.00\sCNY/);
  await expect(page.getByRole("definition")).toHaveText(["entrance", /\w/, "shopper-mei"]);
  await expect(page.getByRole("term")).toHaveText(["Now in the zone", "Tier", "Reference (Loyalty)"]);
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

async function takeReturns(page: Page, url: string) {
  const dialog = page.getByRole("dialog");
  const expectRefusal = async (text: string, field: string) => {
    await clickButton(dialog, "Record the return");
    await expect(dialog.getByRole("alert")).toContainText(text);
    await expect(dialog.getByLabel(field, { exact: true })).toBeFocused();
  };
  const chooseItem = async (typed: string, name: string) => {
    await dialog.getByLabel("Item", { exact: true }).fill(typed);
    await expect(dialog.getByRole("radio", { name })).toBeChecked();
  };
  const correctGoods = async () => {
    await chooseItem("chelsea", "Chelsea boot");
    await expectRefusal("This item is not on the order or receipt.", "Item");
    await chooseItem("wool", "Wool coat");
    await dialog.getByLabel("Quantity").fill("11");
    await expectRefusal("That is more than can be returned.", "Quantity");
    await checkView(page);
    await dialog.getByLabel("Quantity").fill("1");
    await clickButton(dialog, "Record the return");
    await expect(dialog).toBeHidden();
    await expectToast(page, "The return of Wool coat, M is reported.");
  };

  await clickButton(page, "Take a return");
  await dialog.getByLabel("Order number").fill("P-9");
  await chooseItem("wool", "Wool coat");
  await expectRefusal("No order has this number.", "Order number");
  await dialog.getByLabel("Order number").fill("P-1");
  await correctGoods();
  expect((await callApi(`${url}/v1/orders/P-1`)).lines[0].returned).toBe(1);

  await clickButton(page, "Take a return");
  await dialog.getByLabel("Proof of purchase").selectOption("A POS receipt");
  await dialog.getByLabel("Receipt number").fill("7");
  await dialog.getByLabel("Day of the sale").fill(soldAt.slice(0, 10));
  await chooseItem("wool", "Wool coat");
  await expectRefusal("No receipt has this number", "Receipt number");
  await dialog.getByLabel("Receipt number").fill("1");
  await dialog.getByLabel("Sold at").fill("hill street");
  await expect(dialog.locator("datalist option")).toHaveAttribute("value", "hill");
  await expectRefusal("No receipt has this number", "Receipt number");
  await dialog.getByLabel("Sold at").fill("harbour mall");
  await expect(dialog.locator("datalist option")).toHaveAttribute("value", "harbour");
  await correctGoods();

  expect((await callApi(`${url}/v1/dead-letters`)).dead_letters).toEqual([]);
  await placeOrder(url, "P-9", { sku: "coat-m" }); // a parked return would now show
  const { returns = [], parked = 0 } = await callApi(`${url}/v1/orders/P-9`);
  expect({ returns, parked }).toEqual({ returns: [], parked: 0 });
}

async function redeemCoupon(page: Page, code: string) {
  const dialog = page.getByRole("dialog");
  await clickButton(page, "Check a coupon");
  await scanWithWedge(page, `${"0".repeat(26)}\n`);
  await expect(dialog.getByRole("alert")).toHaveText("No coupon has this code.");
  await scanWithWedge(page, `]Q1${code.toLowerCase()}`);
  await expect(dialog.getByRole("status")).toContainText(/50\.00\sCNY off.*Campaign: autumn/s);
  await scanWithWedge(page, `\n${code}\n\n`); // neither Enter nor a second scan redeems
  await expect(dialog.getByRole("status")).toContainText("This coupon is valid.");
  await checkView(page);
  for (const colorScheme of ["dark", "light"] as const) {
    await page.emulateMedia({ colorScheme });
    await page.locator(`html[data-theme=${colorScheme}]`).waitFor();
    expect(await scanScreen(dialog)).toEqual([code]);
  }
  await clickButton(dialog, "Redeem");
  await expect(page.getByRole("status").last()).toContainText(/The coupon is redeemed\. Give 50\.00\sCNY off/);

  await clickButton(page, "Check a coupon");
  await denyCamera(page);
  await clickButton(dialog, "Scan with the camera");
  await expect(dialog.getByRole("alert")).toContainText("The browser may not use the camera.");
  await checkView(page);
  await expect(dialog.getByRole("button", { name: "Stop the camera" })).toBeHidden();
  const isCameraOn = await holdBeforeCamera(page, code);
  await clickButton(dialog, "Scan with the camera");
  await expect(dialog.getByRole("alert")).toHaveText("This coupon has been used already.");
  expect(await isCameraOn()).toBe(false);
  await clickButton(dialog, "Close");
}

test("a guide does the day's work on a phone", async ({ page, rig }) => {
  const { url } = await rig.startCluster(1, {}, {}, { recipientTypes: ["loyalty"] });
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
  const sale = { time: soldAt, receipt: "1", location: "harbour", staff: "g-1", channel: "own_store", currency: "CNY" };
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
  await expect(page.getByRole("main")).toContainText("Today’s work at Harbour Mall");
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
  await takeReturns(page, url);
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
  await page.getByLabel("Store name or id").fill("mall");
  await expect(findCard(page, "Choose your store").getByRole("button")).toHaveCount(1);
  await clickButton(findCard(page, "Choose your store"), "Harbour Mall");
  await expect(findCard(page, "Alerts")).toContainText("Chelsea boot, 38 is sold out here.");
  await page.evaluate(() => localStorage.setItem("language", "zh-CN"));
  await page.reload();
  await expect(findCard(page, "提醒")).toContainText("Chelsea boot, 38 在本店已售罄。");
  await checkView(page);
});

test("store staff get errors in Chinese", async ({ page, rig }) => {
  const { url } = await rig.startCluster(1);
  await stockStores(url);
  await placeOrder(url, "W-1", { sku: "coat-m" });
  await page.addInitScript(() => localStorage.setItem("language", "zh-CN"));
  await page.addInitScript((token) => sessionStorage.setItem("token", token), nameToken("guide"));
  await page.goto(url);
  const dialog = page.getByRole("dialog");

  await clickButton(page, "核销优惠券");
  await scanWithWedge(page, "1");
  const unavailable = { code: "unavailable", detail: "check: group 3 has no leader" };
  const failures: [(route: Route) => Promise<void>, string][] = [
    [(route) => route.abort(), "节点没有响应。"],
    [(route) => route.fulfill({ contentType: "text/html", body: "<p>Sign in to the Wi-Fi" }), "无法读取节点的响应。"],
    [(route) => route.fulfill({ status: 502, body: "Bad Gateway" }), "网络返回错误 502。"],
    [(route) => route.fulfill({ status: 503, json: unavailable }), "系统暂时不可用，请稍后重试。"],
    [(route) => route.continue(), "券码不存在。"],
  ];
  for (const [answer, text] of failures) {
    await page.route("**/v1/coupon-checks", answer, { times: 1 });
    await dialog.locator(".primary").click();
    await expect(dialog.getByRole("alert")).toHaveText(text);
  }
  await scanWithWedge(page, await claimCoupon(url));
  await expect(dialog.getByRole("status")).toContainText(/减 50\.00\sCNY/);
  await checkView(page);
  await page.keyboard.press("Escape");

  // The order is cancelled while its dialog is open.
  await findItem(page.getByRole("main"), "W-1").getByRole("button").last().click();
  await dialog.getByRole("checkbox").check();
  await sendEvent(url, { type: "order.cancelled", order: "W-1" });
  await dialog.locator(".primary").click();
  await expect(dialog.getByRole("alert")).toHaveText("本店预留的件数少于此数，请重新查看列表。");
  await checkView(page);
});

test("a coupon has the value that a marketer has entered", async ({ page, rig }) => {
  const { url } = await rig.startCluster(1);
  await stockStores(url);
  const code = await claimCoupon(url);
  const dialog = page.getByRole("dialog");
  await signIn(page, url, "admin");
  await page.goto(`${url}/#/campaigns`);
  await page.getByRole("button", { name: /^Edit/ }).click();
  await expect(dialog.getByLabel("Amount off")).toHaveValue("50");
  await dialog.getByLabel("Currency").focus();
  await checkView(page);
  await dialog.getByLabel("Coupon value").selectOption("A percentage");
  await dialog.getByLabel("Percent off").fill("12.5");
  await dialog.locator(".primary").click();
  await expect(dialog).toBeHidden();

  await page.goto(`${url}/#/store`);
  await clickButton(page, "Harbour Mall");
  await clickButton(page, "Check a coupon");
  await scanWithWedge(page, `${code}\n`);
  await expect(dialog.getByRole("status")).toContainText("12.5% off");
});
