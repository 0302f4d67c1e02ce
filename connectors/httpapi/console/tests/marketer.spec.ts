import { expect, type Page } from "@playwright/test";
import {
  checkView,
  clickButton,
  clickLink,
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
import { callApi, sendEvent } from "./rig";

const listShoppers = (count: number) =>
  Array.from({ length: count }, (_, n) => [{ type: "loyalty", value: `shopper-${n}` }]);
const allowMarketing = (identifiers: object) => ({
  type: "consent.changed",
  identifiers,
  purpose: "marketing",
  granted: true,
});
const readPolicy = async (url: string, name: string) => (await callApi(`${url}/v1/policies/${name}`)).current;
const findDialog = (page: Page) => page.getByRole("dialog").last();

function sell(url: string, shoppers: object[], series: string) {
  const lines = [{ line: 1, sku: "mug", quantity: 1, unit_price: "120" }];
  const sale = { type: "sale.completed", location: "harbour", channel: "own_store", currency: "CNY", lines };
  return sendEvents(
    url,
    shoppers.map((customer, n) => ({ ...sale, customer, receipt: `${series}-${n}` })),
  );
}

async function fillIn(page: Page, fields: Record<string, string>) {
  for (const [label, text] of Object.entries(fields))
    await findDialog(page).getByLabel(label, { exact: true }).fill(text);
}

async function writeExpression(page: Page, text: string) {
  await clickButton(findDialog(page), "Edit as expression");
  await fillIn(page, { Expression: text });
}

async function submit(page: Page, button = "Save") {
  await clickButton(findDialog(page), button);
  await expect(page.getByRole("dialog")).toHaveCount(0);
}

async function expectRefusal(page: Page, reason: string) {
  await clickButton(findDialog(page), "Save");
  await expect(findDialog(page).getByRole("alert")).toContainText(reason);
}

async function removeEntry(page: Page, name: string) {
  await clickButton(page, `Edit ${name}`);
  await clickButton(page, "Remove…");
  await submit(page, "Remove");
  await expect(findRow(page, name)).toBeHidden();
}

test("a marketer runs a campaign, and reads its revenue", async ({ page, rig }) => {
  const { url } = await rig.startCluster(1);
  await sendEvent(url, { type: "location", location: "harbour", kind: "store" });
  await signIn(page, url, "marketer");
  await expectTitle(page, "Campaigns");
  await expect(findMenu(page).getByRole("link")).toHaveText([
    "Campaigns",
    "Segments",
    "Action rules",
    "Offer results",
    "Reports",
  ]);

  await clickButton(page, "New campaign");
  await fillIn(page, { "Id, as in links and ads": "spring", Name: markup, Locations: "harbour, hill" });
  await fillIn(page, { Begins: "2020-03-01T08:00", Ends: "2020-02-01T08:00" });
  await expectRefusal(page, "must end after it begins");
  await fillIn(page, { Ends: "2020-04-01T08:00" });
  await expectRefusal(page, "must be in the future");
  await fillIn(page, { Ends: "2090-04-01T08:00" });
  await expect(findDialog(page).getByRole("status")).toContainText("Unknown location: “hill”.");
  await submit(page);
  await expect(page.getByRole("status")).toContainText("Saved “spring”. Unknown location: “hill”.");
  await expect(findRow(page, "spring")).toContainText(markup);
  await clickLink(page, "spring");
  await expect(page.getByRole("main")).toContainText("policy enable credit");
  await expect(page.getByRole("main")).toContainText("No campaign with this id grants coupons.");

  await openSection(page, "Campaigns");
  await clickButton(page, "Edit spring");
  const readCampaign = async () => (await callApi(`${url}/v1/campaigns`)).items[0];
  await sendEvent(url, { type: "campaign", ...(await readCampaign()), name: "Named by a colleague" });
  await page.getByLabel("Grant coupons").check();
  await expect(findDialog(page)).toContainText("Disabled: coupons");
  await fillIn(page, { "Number of coupons": "500" });
  await checkView(page);
  await submit(page);
  expect(await readCampaign()).toMatchObject({
    name: "Named by a colleague",
    budget: 500,
    locations: ["harbour", "hill"],
    until: expect.stringContaining("2090-04-01T00:00"),
  });
  await checkView(page);

  for (const name of ["credit", "coupons"]) await callApi(`${url}/v1/policies`, { name, [name]: { enabled: true } });
  const buyers = listShoppers(3);
  await sendEvents(
    url,
    buyers.map((customer) => ({ type: "promotion.clicked", campaign: "spring", channel: "own_online", customer })),
  );
  await sell(url, buyers, "R");
  await expect.poll(async () => String((await callApi(`${url}/v1/reports/campaigns`)).rows)).toContain("360");
  await clickLink(page, "spring");
  await clickButton(page, "Record spend");
  await fillIn(page, { Cost: "90", Currency: "cny" });
  await checkView(page);
  await submit(page);
  await expect(findRow(findCard(page, "Cost and revenue"), "CNY")).toContainText(/90\.00.*360\.00.*4/s);
  await checkView(page);

  await openSection(page, "Campaigns");
  await removeEntry(page, "spring");

  // A brand's campaign is stored under the brand's prefix. The first answer is lost, and a slip is mended before the retry.
  await clickButton(page, "Sign out");
  await signIn(page, url, "brand");
  await expectTitle(page, "Campaigns");
  await expect(findMenu(page)).not.toContainText("Offer results");
  const summer = { "Id, as in links and ads": "summer", Name: "Sumer", Ends: "2090-04-01T08:00" };
  await clickButton(page, "New campaign");
  await fillIn(page, { ...summer, Locations: "Harbour, harbour, harb" });
  await expect(findDialog(page).getByRole("status")).toContainText("2 unknown locations: “Harbour”, “harb”.");
  await fillIn(page, { Locations: "harbour" });
  await expect(findDialog(page).getByRole("status")).toBeEmpty();
  await page.route("**/v1/events", (route) => route.fetch().then(() => route.abort()), { times: 1 });
  await expectRefusal(page, "is not responding");
  await fillIn(page, { Name: "Summer" });
  await submit(page);
  await clickButton(page, "New campaign");
  await fillIn(page, summer);
  await expectRefusal(page, "already exists");
  expect(await readCampaign()).toMatchObject({ campaign: "acme:summer", name: "Summer" });
});

test("a marketer writes a segment and a rule, and reads the lift", async ({ page, rig }) => {
  const { url } = await rig.startCluster(1);
  const shoppers = listShoppers(120);
  await sendEvents(url, shoppers.slice(10).map(allowMarketing));
  await sell(url, shoppers.slice(0, 40), "before");
  await signIn(page, url, "marketer");
  const dialog = findDialog(page);

  await openSection(page, "Segments");
  await clickButton(page, "New segment");
  await fillIn(page, { "Name (a–z, 0–9, - and _)": "buyers" });
  await writeExpression(page, "customer.age > 1");
  await expect(dialog).toContainText("There is no such variable here");
  await expectRefusal(page, "customer.age");
  await checkView(page);
  await fillIn(page, { Expression: "" });
  await expect(dialog.getByRole("alert")).toBeHidden();
  await dialog.getByLabel("Add a variable").selectOption({ label: "customer.purchases" });
  await expect(dialog).toContainText(/Matches 30 of 120 customers.*lack of consent: 10/s);
  await dialog.getByLabel("Required consent").selectOption("");
  await expect(dialog).toContainText("Matches 40 of 120 customers");
  await submit(page);
  await checkView(page);
  await clickLink(page, "See revenue");
  await expect(findRow(findCard(page, "All figures"), "4,800.00")).toContainText("buyers");

  const before = (await readPolicy(url, "actions")).actions;
  expect(before.exploration).toEqual({ share: "0.08" });
  await openSection(page, "Offer results");
  await expect(page.getByRole("main")).toContainText("An offer appears here once it has expired.");
  await checkView(page);
  await openSection(page, "Action rules");
  await clickButton(page, "New rule");
  await fillIn(page, { Name: "thanks", Action: "thank", Message: markup });
  await writeExpression(page, "trigger.quantity > 1");
  await dialog.getByLabel("Triggers").selectOption("sale.completed");
  await expect(dialog).toContainText("known only when the trigger fires: trigger.quantity");
  await fillIn(page, { Expression: "customer.purchases == 0" });
  await expect(dialog).toContainText("Matches 80 of 120 customers");
  await submit(page);
  await expect(findRow(page, "thanks")).toContainText(markup);
  await clickButton(page, "Edit back_in_stock");
  await dialog.getByText("Items, timing and priority").click();
  await expect(dialog.getByLabel("Hours to wait for stock")).toHaveValue("1440");
  await fillIn(page, { "Valid for, in hours": "1.5" });
  await checkView(page);
  await submit(page);
  await clickButton(page, "New hold-out");
  await fillIn(page, { Name: "control", "Share of customers, %": "50" });
  await checkView(page);
  await submit(page);
  await checkView(page);
  await removeEntry(page, "thanks");
  before.rules.find(({ rule }: { rule: string }) => rule === "back_in_stock").valid_us = 5400e6;
  const holdOut = { hold_out: "control", share: "0.50", actions: [] };
  expect(await readPolicy(url, "actions")).toMatchObject({
    author: "marketer",
    actions: { ...before, hold_outs: [holdOut] },
  });

  await sell(url, shoppers, "after");
  await clickLink(page, "See lift");
  await expect(findRow(page, "Revenue in CNY")).toContainText(/120\.00.*120\.00.*0%/s);
  await openSection(page, "Reports");
  await expect(page.getByRole("main").getByRole("heading", { level: 2 })).toHaveCount(6);
});

test("offer results show each rule's responses, and for whom it works", async ({ page, rig }) => {
  const url = await rig.startDev(["--clock=replay"]);
  const findTime = (minutes: number) => new Date(Date.parse("2026-03-02T12:00Z") + minutes * 60e3).toISOString();
  const passTime = (minutes: number) => ({ type: "product", sku: "mug", name: `${minutes}`, time: findTime(minutes) });
  const weights = { propensity: "0.20", context: "1", lever: "1" };
  const when = { on: ["code.scanned"], once: "trigger", valid_us: 3600e6 };
  const rules = [{ rule: "poster", action: "coupon", purpose: "marketing", to: "customer", ...when, ...weights }];
  const actions = { ...(await readPolicy(url, "actions")).actions, rules, caps: [] };
  const declared = [{ trait: "life_stage", values: ["parent", "student", "retired"] }];
  // 30 of 40 parents buy, and 4 of 40 students. Two retired customers are too few to be shown.
  const shoppers = Array.from({ length: 82 }, (_, n) => ({
    ids: [{ type: "email", value: `shopper-${n}@example.org` }],
    traits: [{ trait: "life_stage", value: declared[0]?.values[Math.floor(n / 40)] }],
    buys: n < 30 || (n >= 40 && n < 44),
  }));
  const lines = [{ line: 1, sku: "mug", quantity: 1, unit_price: "120" }];
  const sale = { type: "sale.completed", location: "harbour", channel: "own_store", currency: "CNY", lines };
  await callApi(`${url}/v1/policies`, { name: "traits", traits: { enabled: true, declared } });
  await callApi(`${url}/v1/policies`, { name: "actions", actions });
  rig.replayEvents(url, [
    ...shoppers.map(({ ids }) => ({ ...allowMarketing(ids), time: findTime(2) })),
    ...shoppers.map(({ ids, traits }) => ({ type: "traits.changed", identifiers: ids, traits, time: findTime(3) })),
    ...shoppers.map(({ ids }) => ({ type: "code.scanned", code: "poster", customer: ids, time: findTime(10) })),
    ...shoppers
      .filter(({ buys }) => buys)
      .map(({ ids }, n) => ({ ...sale, receipt: `R-${n}`, customer: ids, time: findTime(30) })),
    ...[90, 95, 100].map(passTime),
  ]);
  const readEffect = async () => (await callApi(`${url}/v1/reports/offer-groups`)).rows?.[0]?.at(-1);
  await expect.poll(readEffect).toBeTruthy();

  await page.goto(url);
  await openSection(page, "Offer results");
  await expect(findRow(page, "poster")).toContainText(/82\s*34\s*20%\s*41\.5%/);
  await checkView(page);
  await clickLink(page, "poster");
  const card = findCard(page, "For whom it works");
  await expect(card.locator("tbody tr").first()).toContainText(/parent.*life_stage\s*40\s*30\s*20%\s*75%\s*\+\d/s);
  await expect(card.locator("tbody tr").last()).toContainText(/student.*10%\s*-\d/s);
  await expect(card).toContainText("Groups with fewer than 30 offers are hidden.");
  await expect(card).not.toContainText("retired");
  await checkView(page);
  await page.getByLabel("From", { exact: true }).fill("2026-03-03");
  await expect(page.getByRole("main")).toContainText("No offers to show.");

  const [alert] = (await callApi(`${url}/v1/alerts?kind=coupon&limit=1`)).items;
  await page.goto(`${url}/#/alerts/${alert.id}`);
  await expect(page.getByRole("main")).toContainText(/Chosen with probability\s*100%/);

  await page.getByLabel("Language").selectOption("zh-CN");
  await clickLink(page, "推荐效果");
  await clickLink(page, "poster");
  await expect(findCard(page, "对哪些人群有效")).toContainText("已隐藏");
  await expect(page.getByRole("main")).toContainText("推荐到期后才会计入");
  await checkView(page);
});

test("a marketer overwrites no colleague, and saves nothing twice", async ({ page, rig }) => {
  const { url } = await rig.startCluster(1);
  const declare = (...declared: object[]) =>
    callApi(`${url}/v1/policies`, { name: "segments", segments: { declared, review_every_us: 600e6 } });
  await declare({ segment: "guests", when: "customer.visits > 1" });
  await signIn(page, url, "marketer");
  await openSection(page, "Segments");

  await clickButton(page, "Edit guests");
  await fillIn(page, { "Value to compare": "2" });
  const theirs = { segment: "guests", when: "customer.visits > 3", purpose: "marketing" };
  await declare(theirs);
  await expectRefusal(page, theirs.when);
  const another = { segment: "everyone", when: "true" };
  await page.route("**/v1/policies", (route) => declare(theirs, another).then(() => route.continue()), { times: 1 });
  await expectRefusal(page, "at the same moment");
  await submit(page);
  expect((await readPolicy(url, "segments")).segments).toMatchObject({
    declared: [{ ...theirs, when: "customer.visits > 2" }, another],
    review_every_us: 600e6,
  });

  await clickButton(page, "New segment");
  await fillIn(page, { "Name (a–z, 0–9, - and _)": "guests" });
  await writeExpression(page, "true");
  await expectRefusal(page, "already exists");
  await fillIn(page, { "Name (a–z, 0–9, - and _)": "readers" });
  await page.route("**/v1/policies", (route) => route.fetch().then(() => route.abort()), { times: 1 });
  await expectRefusal(page, "is not responding");
  await submit(page);
  expect((await readPolicy(url, "segments")).version).toBe(5);

  await clickButton(page, "Edit readers");
  await clickButton(page, "Remove…");
  await checkView(page);
  await submit(page, "Remove");
  await expect(findRow(page, "readers")).toBeHidden();
});

test("in Chinese, many customers are estimated with an interval", async ({ page, rig }) => {
  const { url } = await rig.startCluster(1);
  const consents = listShoppers(4000).map(allowMarketing);
  while (consents.length) await sendEvents(url, consents.splice(0, 500));
  await signIn(page, url, "marketer");
  await page.getByLabel("Language").selectOption("zh-CN");
  await clickLink(page, "行动规则");
  await checkView(page);
  await clickButton(page, "新建规则");
  await expect(findDialog(page)).toContainText(/约 [34],\d\d0 位符合.*95% 置信区间/s);
  await checkView(page);
});
