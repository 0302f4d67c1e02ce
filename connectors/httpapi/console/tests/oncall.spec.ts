import { expect, type Page } from "@playwright/test";
import { checkView, clickButton, clickLink, findCard, findRow, markup, openSection, signIn, test } from "./fixtures";
import { callApi, placeOrder, sendEvent } from "./rig";

const describeStore = (url: string, location: string) =>
  sendEvent(url, { type: "location", location, kind: "store", channel: "own_store" });

async function sendPickups(url: string, location: string, count: number) {
  const lines = [{ line: 1, sku: "mug", quantity: 1, unit_price: "10" }];
  const orders = Array.from({ length: count }, (_, index) => `${location}-${index}`).map((order) => ({
    type: "order.placed",
    id: order,
    order,
    channel: "own_online",
    currency: "CNY",
    lines,
    pickup: { location },
  }));
  while (orders.length) await callApi(`${url}/v1/events`, orders.splice(0, 50));
}

/** A hidden tab does not poll. */
const setHidden = (page: Page, isHidden: boolean) =>
  page.evaluate((value) => {
    Object.defineProperty(document, "hidden", { value, configurable: true });
    document.dispatchEvent(new Event("visibilitychange"));
  }, isHidden);

async function openEditor(page: Page, policy: string) {
  await openSection(page, "Policies");
  await clickLink(page, policy);
  await clickLink(page, "Edit");
}

/** Changes settings of the allocation policy's draft, and checks it. An undefined setting is removed. */
async function editDraft(page: Page, settings: object) {
  const field = page.getByLabel("Policy as YAML");
  let text = await field.inputValue();
  for (const [name, value] of Object.entries(settings)) {
    const line = value === undefined ? "" : `  ${name}: ${JSON.stringify(value)}\n`;
    text = text.replace(new RegExp(`^  ${name}: .*\n`, "m"), "") + line;
  }
  await field.fill(text);
  await clickButton(page, "Check");
}

test("on call redrives all dead letters of a reason", async ({ page, rig }) => {
  const { url } = await rig.startCluster(1);
  await sendPickups(url, "booth", 3);
  await sendPickups(url, "kiosk", 207);
  await describeStore(url, "kiosk");
  await signIn(page, url, "operator");
  await openSection(page, "Dead letters");
  await clickLink(page, "Pickup invalid · 210");
  await clickButton(page, "Redrive all with this reason");
  const dialog = page.getByRole("dialog");
  await checkView(page);

  // The first page is held back until the click, so that the run can't end before it.
  await page.route(
    "**/v1/dead-letters/redrive",
    async (route) => {
      await clickButton(dialog, "Stop");
      await route.continue();
    },
    { times: 1 },
  );
  await clickButton(dialog, "Start");
  await expect(dialog.getByRole("status")).toHaveText(/Stopped\s+\d+ of 210 tried/);
  await clickButton(dialog, "Continue");
  await expect(dialog.getByRole("status")).toHaveText(/Finished\s+210 of 210 tried/);
  await expect(dialog.locator("dl > div")).toHaveText([
    /Applied\s*207/,
    /Failed again\s*3\s*Pickup invalid · 3/,
    /Could not be redriven\s*0/,
  ]);
  await checkView(page);
  await clickButton(dialog, "Done");
  await expect(page.getByRole("link", { name: "Pickup invalid · 3" })).toBeVisible();
  expect((await callApi(`${url}/v1/orders/kiosk-206`)).pickup.location).toBe("kiosk");

  await openSection(page, "Cluster");
  await expect(findCard(page, "CPU")).toContainText("Node n1");
  await expect(findCard(page, "Archive lag")).toHaveCount(0);
  await openEditor(page, "Allocation");
  await expect(findCard(page, "Backtest")).toContainText("this node has none");
  await openEditor(page, "Coupons");
  await expect(findCard(page, "Backtest")).toContainText("Only the allocation and actions policies");
});

test("on call reads a dead letter, and dismisses it and the rest", async ({ page, rig }) => {
  const { url } = await rig.startCluster(1);
  await sendPickups(url, "booth", 3);
  await signIn(page, url, "admin");
  await openSection(page, "Dead letters");
  await findRow(page, "booth-0").getByRole("link").click();
  await expect(findCard(page, "Stored message")).toContainText('"sku": "mug"');
  await checkView(page);
  await clickButton(page, "Dismiss…");
  const dialog = page.getByRole("dialog");
  await expect(dialog.getByRole("button", { name: "Keep it" })).toBeFocused();
  await clickButton(dialog, "Dismiss the dead letter");
  await clickLink(page, "Pickup invalid · 2");

  await clickButton(page, "Dismiss all with this reason");
  await expect(dialog.getByRole("button", { name: "Keep them" })).toBeFocused();
  await checkView(page);
  await clickButton(dialog, "Dismiss all");
  await expect(dialog.locator("dl > div")).toHaveText([/Dismissed\s*2/, /Could not be dismissed\s*0/]);
  await clickButton(dialog, "Done");
  await expect(page.getByText("There are no dead letters here.")).toBeVisible();
});

test("two editors of a policy collide, and one rolls back", async ({ page, browser, rig }) => {
  const { url } = await rig.startCluster(1, {}, {}, { hasArchive: true });
  const readPolicy = async () => (await callApi(`${url}/v1/policies/allocation`)).current;
  const builtIn = await readPolicy();
  await describeStore(url, "harbour");
  await sendEvent(url, { type: "stock.counted", sku: "mug", location: "harbour", quantity: 9 });
  const other = await browser.newPage();
  for (const editor of [page, other]) {
    await signIn(editor, url, "operator");
    await openEditor(editor, "Allocation");
  }
  const difference = findCard(page, "Difference");

  await test.step("a check names every fault", async () => {
    await expect(findCard(page, "Backtest")).toContainText("needs a token with the roles");
    await editDraft(page, { return_days: 99999, retrun_days: 14 });
    await expect(page.getByRole("alert")).toContainText(/2 errors.*return_days: 99999.*retrun_days/s);
    await expect(page.getByRole("button", { name: "Publish" })).toBeDisabled();
    await checkView(page);
  });

  await test.step("the later publication is refused, and takes in the earlier", async () => {
    await editDraft(page, { return_days: 14, retrun_days: undefined, split_per_parcel: "7" });
    await expect(findRow(difference, "Return days")).toContainText(/30\s*14/);
    // This editor's polls must not find the other's version, so that it is the cluster which refuses.
    await setHidden(page, true);
    await editDraft(other, { shipping_per_parcel: "9", split_per_parcel: "8" });
    await other.getByLabel("Your name").fill("Mei");
    await other.getByLabel("Reason for the change").fill(markup);
    await clickButton(other, "Publish");
    await expect(findCard(other, "Active")).toContainText("Version 1");

    const [refusal] = await Promise.all([page.waitForResponse("**/v1/policies"), clickButton(page, "Publish")]);
    expect(refusal.status()).toBe(409);
    await setHidden(page, false);
    await expect(callApi(`${url}/v1/policies`, refusal.request().postDataJSON())).rejects.toThrow(
      /409.*policy_changed/,
    );
    const meanwhile = findCard(page, "Newer versions");
    await expect(meanwhile).toContainText(`Mei: ${markup}`);
    await expect(findRow(meanwhile, "Shipping per parcel")).toContainText("9");
    await expect(page.getByRole("button", { name: "Publish" })).toBeDisabled();
    await checkView(page);

    await clickButton(page, "Merge into my draft");
    await expect(findCard(page, "Publication")).toContainText("allocation.split_per_parcel");
    await expect(difference.locator("tbody tr")).toHaveCount(2);
    const [success] = await Promise.all([page.waitForRequest("**/v1/policies"), clickButton(page, "Publish")]);
    await expect(findCard(page, "Active")).toContainText("Version 2");
    await callApi(`${url}/v1/policies`, success.postDataJSON());
    expect(await readPolicy()).toMatchObject({
      version: 2,
      allocation: { return_days: 14, shipping_per_parcel: "9.00", split_per_parcel: "7.00" },
    });
  });

  await test.step("a rollback publishes an earlier version again", async () => {
    await clickLink(page, "Show version 0");
    await checkView(page);
    await clickLink(page, "Roll back to this version");
    await expect(findRow(difference, "Return days")).toContainText(/14\s*30/);

    // The answer is lost, and the editor then sees its own version. That is no collision.
    await page.route("**/v1/policies", (route) => route.fetch().then(() => route.abort()), { times: 1 });
    await clickButton(page, "Publish");
    await expect(findCard(page, "Publication")).toContainText("The node is not responding");
    await clickButton(page, "Check");
    await expect(findRow(difference, "Return days")).toBeHidden();
    await expect(findCard(page, "Newer versions")).toBeHidden();
    await clickButton(page, "Publish");
    await expect(findCard(page, "History")).toContainText("Back to version 0");
    expect(await readPolicy()).toMatchObject({ version: 3, allocation: builtIn.allocation });
  });

  await test.step("the cluster's page has the node's charts", async () => {
    await openSection(page, "Cluster");
    for (const name of ["CPU", "Memory", "Disk", "Archive lag"])
      await expect(page.getByRole("img", { name: `${name} chart` })).toBeVisible();
    await expect(findCard(page, "Memory")).toContainText(/In use: [1-9]/);
    await checkView(page);
  });

  await test.step("a token with more roles backtests a draft", async () => {
    await other.close();
    await placeOrder(url, "W-1", { sku: "mug" });
    await page.evaluate(() => sessionStorage.clear());
    await signIn(page, url, "admin");
    await openEditor(page, "Allocation");
    await editDraft(page, { rules: [{ rule: "no_stores", when: 'place.kind == "store"', effect: "forbid" }] });
    await clickButton(page, "Run the backtest");
    const backtest = findCard(page, "Backtest");
    await expect(backtest).toContainText("Decisions that differ: 1 of 1");
    await expect(findRow(backtest, "Fill rate")).toContainText(/100%\s*0%/);
    await expect(findRow(backtest, "W-1")).toContainText("harbour");
    await checkView(page);
    expect((await readPolicy()).version).toBe(3);
  });
});
