import { expect, type Page } from "@playwright/test";
import {
  checkView,
  clickButton,
  clickLink,
  enterText,
  expectTitle,
  findCard,
  findMenu,
  findRow,
  markup,
  sendEvents,
  signIn,
  test,
} from "./fixtures";
import { callApi, nameToken, placeOrder, type Rig } from "./rig";

const wang = [{ type: "loyalty", value: "shopper-wang", authenticated: true }];
const shirt = `Linen shirt ${markup}`;
const buildStatus = (staff: string, more: object = {}) => ({ type: "agent.status", staff, available: true, ...more });
const buildContact = (more: object) => ({ type: "service.contacted", medium: "phone", skill: "sales", ...more });
const expectToast = (page: Page, text: string) => expect(page.getByRole("status").last()).toContainText(text);

/** Mr Wang's shirt is too small, and his complaint waits, since the only agent for it is away. */
async function openDesk(rig: Rig) {
  const { url } = await rig.startCluster(1);
  await callApi(`${url}/v1/policies`, { name: "service", service: { enabled: true } });
  await sendEvents(url, [
    {
      type: "location",
      location: "harbour",
      kind: "store",
      takes_returns: true,
      lat: 31.231,
      lon: 121.474,
    },
    ...["M", "L"].flatMap((size) => [
      { type: "product", sku: `shirt-${size}`, name: shirt, style: "shirt", variant: [{ name: "size", value: size }] },
      { type: "stock.counted", sku: `shirt-${size}`, location: "harbour", quantity: 20 },
    ]),
    buildStatus("a-1", { available: false, capacity: 4, skills: ["sales"] }),
    buildStatus("a-2", { capacity: 1, skills: [markup] }),
  ]);
  await placeOrder(url, "O-7", { sku: "shirt-M", unit_price: "299" }, { customer: wang });
  await expect(() => callApi(`${url}/v1/customers/loyalty/shopper-wang`)).toPass();
  await sendEvents(url, [
    { type: "feedback.given", kind: "complaint", reason: "too_small", order: "O-7", sku: "shirt-M", customer: wang },
    buildContact({ case: "K-1", kind: "complaint", order: "O-7", customer: wang }),
  ]);
  return url;
}

async function chooseTarget(page: Page, name: string) {
  await clickButton(page, "Transfer contact");
  await page.getByRole("radio", { name }).check();
}

test("an agent serves, resolves and transfers their contacts", async ({ page, rig }) => {
  const url = await openDesk(rig);
  const [main, dialog] = [page.getByRole("main"), page.getByRole("dialog")];
  await signIn(page, url, "agent");
  await expectTitle(page, "My contacts");
  await expect(findMenu(page).getByRole("link")).toHaveText(["My contacts"]);
  await clickButton(page, "Take contacts");
  await expect(findRow(page, "K-1")).toContainText("Complaint");
  await expect(main).toContainText("1 of 4");
  await checkView(page);

  await test.step("a complaint", async () => {
    await clickLink(page, "K-1");
    await expect(findCard(page, "Customer")).toContainText("K-1");
    await expect(findCard(page, "Recent orders")).toContainText(`${shirt}, M`);
    await expect(findCard(page, "Timeline")).toContainText("Too small");
    await expect(findCard(page, "Alerts")).toContainText(`Offer an exchange for ${shirt}, L, in stock at harbour`);
    await checkView(page);
    await clickButton(page, "Acknowledge");
    await expect(findCard(page, "Alerts")).toContainText("Acknowledged");
    await clickButton(page, "Resolve");
    await checkView(page);
    await clickButton(dialog, "Resolve");
    await expectToast(page, "Contact K-1 is resolved.");
  });

  await test.step("a transfer that fails, and one that is made", async () => {
    await sendEvents(url, [buildContact({ id: "call-2", customer: wang })]);
    await clickLink(page, "call-2");
    await expect(findCard(page, "Customer")).toContainText(/Open cases\s*0/);
    await chooseTarget(page, "a-2");
    await sendEvents(url, [buildStatus("a-2", { available: false, keep: ["skills"] })]);
    await clickButton(dialog, "Transfer contact");
    await expect(dialog.getByRole("alert")).toContainText("agent a-2 is away");
    await expect(dialog.getByRole("radio", { name: "a-2" })).toBeChecked();
    await checkView(page);
    await dialog.getByRole("radio", { name: markup }).check();
    await clickButton(dialog, "Transfer contact");
    await expectToast(page, `is transferred to ${markup}`);
    await page.goBack();
    await expect(main).toContainText("is not assigned to you");
  });

  await test.step("a contact that is taken away closes", async () => {
    await sendEvents(url, [buildContact({ case: "K-3", customer: wang })]);
    await clickLink(page, "My contacts");
    await clickLink(page, "K-3");
    await expect(findCard(page, "Customer")).toBeVisible();
    await sendEvents(url, [{ type: "service.transferred", contact: "K-3", from_staff: "a-1", to_skill: "claims" }]);
    await expect(main).toContainText("is not assigned to you");
    await expect(findCard(page, "Customer")).toBeHidden();
  });

  await sendEvents(url, [buildStatus("a-1", { suspended: true, keep: ["capacity", "skills"] })]);
  await clickLink(page, "My contacts");
  await clickButton(page, "Step away");
  await clickButton(page, "Take contacts");
  await expectToast(page, "You are taking contacts.");
  await expect(main).toContainText("A supervisor can lift this suspension.");
  expect(await callApi(`${url}/v1/agents/a-1`)).toMatchObject({
    status: "suspended",
    capacity: 4,
    skills: ["sales"],
    handled: 3,
    resolved: 1,
  });
});

test("an agent opens the order of their contact, and no other", async ({ page, rig }) => {
  const url = await openDesk(rig);
  const main = page.getByRole("main");
  const li = [{ type: "loyalty", value: "shopper-li", authenticated: true }];
  await placeOrder(url, "O-8", { sku: "shirt-L", quantity: 2, unit_price: "299" }, { customer: li });
  const parcel = { document: "P-1", carrier: "Post", tracking_number: "TR-123", location: "harbour" };
  await sendEvents(url, [
    { type: "order.shipped", order: "O-8", ...parcel, lines: [{ line: 1, sku: "shirt-L", quantity: 1 }] },
    { type: "order.intervened", order: "O-8", action: "hold", author: "ann", reason: "suspected fraud" },
    buildStatus("a-1", { keep: ["capacity", "skills"] }),
    buildContact({ case: "K-own", order: "O-8", customer: li }),
    buildContact({ case: "K-typed", order: "O-8", customer: wang }),
  ]);
  await signIn(page, url, "agent");
  await expect(findRow(page, "K-own")).toBeVisible();
  const denied: string[] = [];
  page.on("response", (response) => {
    if (response.status() >= 400) denied.push(`${response.status()} ${response.url()}`);
  });

  await clickLink(page, "K-typed");
  await expect(main).toContainText("Not verified as this customer’s order.");
  await expect(page.getByRole("link", { name: "O-8" })).toBeHidden();
  await checkView(page);

  await clickLink(page, "My contacts");
  await clickLink(page, "K-own");
  await clickLink(page, "O-8");
  await expectTitle(page, "Order O-8");
  await expect(findCard(page, "Order lines")).toContainText(`${shirt}, L`);
  await expect(findCard(page, "Shipments")).toContainText("Post TR-123");
  await expect(main).toContainText("This order is on hold");
  await expect(main).not.toContainText("fraud");
  await expect(main.getByRole("button")).toHaveCount(0);
  await checkView(page);
  await clickLink(page, "Back to the contact");
  await clickLink(page, "O-8");
  await expectTitle(page, "Order O-8");
  expect(denied).toEqual([]);

  await sendEvents(url, [{ type: "service.transferred", contact: "K-own", from_staff: "a-1", to_skill: "claims" }]);
  await expect(main).toContainText("You can open an order only while");
  await expect(findCard(page, "Order lines")).toBeHidden();
  await checkView(page);
});

test("a supervisor moves contacts among 2,000 agents, and sets their status", async ({ page, rig }) => {
  const url = await openDesk(rig);
  const dialog = page.getByRole("dialog");
  for (let first = 1000; first < 3000; first += 500) {
    await sendEvents(
      url,
      Array.from({ length: 500 }, (_, index) => buildStatus(`b-${first + index}`)),
    );
  }
  await signIn(page, url, "supervisor");
  await expectTitle(page, "Service");
  await expect(findCard(page, "Agents").locator("tbody tr")).toHaveCount(10);
  await expect(findRow(page, "K-1")).toContainText("Waiting");
  await checkView(page);

  await clickLink(page, "K-1");
  await expect(findCard(page, "Recent orders")).toContainText("O-7");
  await clickButton(page, "Transfer contact");
  await expect(dialog).toContainText("There are more results.");
  await dialog.getByLabel("Find an agent’s id or a skill").fill("b-299");
  await dialog.getByRole("radio", { name: "b-2992" }).check();
  await clickButton(dialog, "Transfer contact");
  await expect(findRow(page, "K-1")).toContainText("b-2992");

  await enterText(page, "Go to agent", "b-299");
  await clickLink(findCard(page, "Agents"), "b-2992");
  await clickButton(page, "Change status");
  await dialog.getByLabel("Suspended").check();
  await dialog.getByLabel("Contacts at a time").fill("9");
  await dialog.getByLabel("Skills").fill("claims\nreturns");
  await checkView(page);
  await clickButton(dialog, "Save status");
  await expect(page.getByRole("main")).toContainText(/Suspended.*claims, returns.*1 of 9/s);

  await clickLink(page, "K-1");
  await chooseTarget(page, "a-2");
  await clickButton(dialog, "Transfer contact");
  await clickLink(page, "K-1");
  await clickButton(page, "Resolve");
  await dialog.getByLabel("Refunded").check();
  await clickButton(dialog, "Resolve");
  await expect(findRow(page, "K-1")).toContainText(/Resolved.*a-2/s);
});

test.describe(() => {
  test.use({ locale: "zh-CN" });

  test("in Chinese, an agent reads a contact", async ({ page, rig }) => {
    await page.goto(await openDesk(rig));
    await enterText(page, "令牌", nameToken("agent"));
    await clickButton(page, "开始接待");
    await clickLink(page, "K-1");
    await expect(page.getByRole("main")).toContainText("可为顾客换成");
    await checkView(page);
    await clickButton(page, "转接");
    await expect(page.getByRole("dialog")).toContainText("有空位的客服");
    await checkView(page);
  });
});
