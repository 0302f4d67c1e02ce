import { expect, type Page } from "@playwright/test";
import { checkView, clickButton, clickLink, findCard, findRow, openSection, signIn, test } from "./fixtures";
import { callApi, nameToken, placeOrder, sendEvent } from "./rig";

async function openEditor(page: Page, url: string, policy: string) {
  await page.goto(`${url}/#/policies/${policy}?view=draft`);
  const field = page.getByLabel("Policy as YAML");
  await expect(field).toHaveValue(new RegExp(`^name: ${policy}\n`));
  return field;
}

test("an operator edits a policy as YAML, and is recorded whatever name they give", async ({ page, rig }) => {
  const { url } = await rig.startCluster(1);
  await signIn(page, url, "operator");
  const field = await openEditor(page, url, "allocation");
  const text = await field.inputValue();
  const ttl = "  reservation_ttl_us: 14d";
  const line = text.split("\n").indexOf(ttl) + 1;
  expect(line).toBeGreaterThan(1);

  async function checkWith(replacement: string) {
    await field.fill(text.replace(ttl, replacement));
    await clickButton(page, "Check");
  }

  await test.step("each error leads to its line", async () => {
    const alert = page.getByRole("alert");
    await checkWith("  reservation_ttl_us: a: b");
    await expect(alert).toContainText(new RegExp(`Line ${line}\\s*invalid YAML`));
    await checkWith("  reservation_ttl_us: 400d");
    await expect(alert).toContainText(new RegExp(`Line ${line}\\s*reservation_ttl_us: 400d is not between`));
    await checkWith("  reservation_ttl_us: 2 weeks\n  colour: red");
    await expect(alert).toContainText('allocation.reservation_ttl_us: "2 weeks" is not a duration');
    await expect(page.getByRole("button", { name: "Publish" })).toBeDisabled();
    await clickButton(alert, `Line ${line}`);
    await expect(field).toBeFocused();
    expect(await field.evaluate((e: HTMLTextAreaElement) => e.value.slice(e.selectionStart, e.selectionEnd))).toBe(
      "  reservation_ttl_us: 2 weeks",
    );
    await checkView(page);
  });

  await test.step("a duration is published as a number", async () => {
    await checkWith("  reservation_ttl_us: 1d12h # the sale");
    await expect(findCard(page, "Difference").locator("tbody tr")).toHaveCount(1);
    await page.getByLabel("Your name").fill("Mei");
    await checkView(page);
    await clickButton(page, "Publish");
    await expect(findCard(page, "History")).toContainText(/Mei\s*Verified token: operator/);
    await checkView(page);
    expect((await callApi(`${url}/v1/policies/allocation`)).current).toMatchObject({
      author: "Mei",
      verified_author: { kind: "token", name: "operator" },
      allocation: { reservation_ttl_us: 36 * 3600e6 },
    });
    await openSection(page, "Policies");
    await expect(findRow(page, "Allocation")).toContainText(/Mei\s*Verified token: operator/);
    await expect(page.getByRole("main")).not.toContainText(nameToken("operator"));
    await checkView(page);
  });

  await test.step("a draft with a mistyped field is not merged", async () => {
    await clickLink(page, "Allocation");
    await clickLink(page, "Edit");
    await checkWith("  reservation_tll_us: 2d");
    const { allocation } = (await callApi(`${url}/v1/policies/allocation`)).current;
    await callApi(`${url}/v1/policies`, { name: "allocation", allocation });
    await clickButton(page, "Check");
    await clickButton(page, "Merge into my draft");
    await expect(findCard(page, "Newer versions")).toContainText("Correct the draft’s errors, then merge.");
    await expect(field).toHaveValue(/reservation_tll_us/);
  });
});

test("a policy that is opened and published is unchanged", async ({ page, rig }) => {
  const { url } = await rig.startCluster(1);
  const readActions = async () => (await callApi(`${url}/v1/policies/actions`)).current.actions;
  const actions = await readActions();
  for (const [index, say] of ["no", "007", "08:00", "null", "1e3", "a: b # c", "欢迎 🙂 "].entries())
    actions.rules[index].say = say;
  Object.assign(actions, { cool_down_us: 90_061_001_001, nothing: "0.000001" });
  await callApi(`${url}/v1/policies`, { name: "actions", actions });

  await signIn(page, url, "operator");
  const field = await openEditor(page, url, "actions");
  await expect(field).toHaveValue(/cool_down_us: 1d1h1m1s1ms1us\n/);
  await checkView(page);
  await clickButton(page, "Check");
  await clickButton(page, "Publish");
  await expect(findCard(page, "Active")).toContainText("Version 2");
  expect(await readActions()).toEqual(actions);
});

test("the order desk sees who really put an order on hold", async ({ page, rig }) => {
  const { url } = await rig.startCluster(1);
  await sendEvent(url, { type: "location", location: "harbour", kind: "store", channel: "own_store" });
  await sendEvent(url, { type: "stock.counted", sku: "mug", location: "harbour", quantity: 9 });
  await placeOrder(url, "W-1", { sku: "mug" });
  const forged = { author: "ann", verified_author: { kind: "account", name: "ann" } };
  await callApi(`${url}/v1/orders/W-1/interventions`, { action: "hold", reason: "unpaid", ...forged });
  await signIn(page, url, "desk");
  await page.goto(`${url}/#/orders/W-1`);
  await expect(page.getByRole("main")).toContainText(/ann put the order on hold: unpaid\s*Verified token: admin/);
  await expect(findCard(page, "Order history")).toContainText(/by ann: unpaid\.\s*Verified token: admin/i);
  await checkView(page);
});
