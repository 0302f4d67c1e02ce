import { expect, type Page } from "@playwright/test";
import { checkView, clickButton, openSection, sendEvents, signIn, test } from "./fixtures";
import { callApi } from "./rig";

const findDialog = (page: Page) => page.getByRole("dialog");
const findComparison = (page: Page, number: number) => page.getByRole("group", { name: `Comparison ${number}` });
const findExpression = (page: Page) => page.getByLabel("Expression", { exact: true });
const findValue = (page: Page, number: number) => findComparison(page, number).getByLabel("Value to compare");
const readSection = async (url: string, name: string) => (await callApi(`${url}/v1/policies/${name}`)).current[name];

async function compare(page: Page, number: number, field: string, operator: string) {
  await findComparison(page, number).getByLabel("Field").selectOption(field);
  await findComparison(page, number).getByLabel("Operator").selectOption({ label: operator });
}

async function save(page: Page) {
  await clickButton(findDialog(page), "Save");
  await expect(findDialog(page)).toHaveCount(0);
}

test("a marketer builds a condition from fields, operators and values", async ({ page, rig }) => {
  const { url } = await rig.startCluster(1);
  const category = `Tea "time" \\ it's && 茶`;
  const declared = [{ trait: "life_stage", values: ["parent", "student"] }];
  await callApi(`${url}/v1/policies`, { name: "traits", traits: { enabled: true, declared } });
  await sendEvents(url, [{ type: "product", sku: "pot", category }]);
  await expect.poll(async () => (await callApi(`${url}/v1/products`)).items).toHaveLength(1);
  const sale = { type: "sale.completed", location: "harbour", channel: "own_store", currency: "CNY" };
  await sendEvents(
    url,
    ["pot", "pot", "mug"].map((sku, n) => ({
      ...sale,
      receipt: `R-${n}`,
      customer: [{ type: "loyalty", value: `shopper-${n}` }],
      lines: [{ line: 1, sku, quantity: 1, unit_price: "120" }],
    })),
  );
  await signIn(page, url, "marketer");
  await openSection(page, "Segments");
  const dialog = findDialog(page);

  await clickButton(page, "New segment");
  await dialog.getByLabel("Name (a–z, 0–9, - and _)").fill("tea");
  await dialog.getByLabel("Required consent").selectOption("");
  await compare(page, 1, "customer.bought_categories", "includes");
  await findValue(page, 1).fill(category);
  await expect(dialog).toContainText("Matches 2 of 3 customers");

  await clickButton(dialog, "Add a comparison");
  await expect(findComparison(page, 2).getByLabel("Field")).toBeFocused();
  await compare(page, 2, "customer.traits", "does not include");
  await expect(findValue(page, 2).getByRole("option")).toHaveText(["life_stage:parent", "life_stage:student"]);
  await clickButton(dialog, "Add a comparison");
  await compare(page, 3, "customer.stage", "is one of");
  await clickButton(dialog, "Add a value");
  await findValue(page, 3).first().selectOption("purchased");
  await clickButton(dialog, "Add a comparison");
  await compare(page, 4, "customer.purchases", "is at least");
  await findValue(page, 4).fill("");
  await expect(dialog).toContainText("Each comparison needs a field and a value");
  await findValue(page, 4).fill("2");
  await expect(dialog).toContainText("Matches 0 of 3 customers");
  await clickButton(dialog, "Remove comparison 2");
  await dialog.getByLabel("All or any").selectOption({ label: "Any of these must apply" });
  await expect(dialog).toContainText("Matches 3 of 3 customers");
  await checkView(page);
  await save(page);
  expect((await readSection(url, "segments")).declared[0].when).toBe(
    String.raw`"Tea \"time\" \\ it's && 茶" in customer.bought_categories` +
      ' || customer.stage in ["purchased", "interested"] || customer.purchases >= 2',
  );

  await clickButton(page, "Edit tea");
  await expect(findValue(page, 1)).toHaveValue(category);
  await checkView(page);
});

test("an expression changes only when the marketer changes it", async ({ page, rig }) => {
  const { url } = await rig.startCluster(1);
  const declared = [
    { segment: "simple", when: "(customer.tier=='retired_tier')" },
    { segment: "mixed", when: "customer.visits > 1 && customer.cases == 0 || customer.value > 5" },
  ];
  await callApi(`${url}/v1/policies`, { name: "segments", segments: { declared } });
  await signIn(page, url, "marketer");
  await openSection(page, "Segments");
  const dialog = findDialog(page);

  await clickButton(page, "Edit simple");
  await expect(findValue(page, 1).getByRole("option", { selected: true })).toHaveText("retired_tier (unknown value)");
  await clickButton(dialog, "Edit as expression");
  await clickButton(dialog, "Edit in the builder");
  await dialog.getByLabel("Required consent").selectOption("marketing");
  await save(page);
  await clickButton(page, "Edit mixed");
  await expect(dialog).toContainText("The builder can’t show this condition");
  await expect(dialog.getByRole("button", { name: "Edit in the builder" })).toBeDisabled();
  await checkView(page);
  await dialog.getByLabel("Required consent").selectOption("marketing");
  await save(page);
  expect((await readSection(url, "segments")).declared).toMatchObject(
    declared.map((segment) => ({ ...segment, purpose: "marketing" })),
  );

  await openSection(page, "Action rules");
  await clickButton(page, "Edit new_friend");
  await clickButton(dialog, "Edit as expression");
  await findExpression(page).fill(`trigger.location = "salt and sea" AND not customer.in_store`);
  await clickButton(dialog, "Save");
  await expect(dialog.getByRole("alert")).toContainText("write && for");
  await expect(dialog).not.toContainText("Syntax error");
  await checkView(page);
  await clickButton(dialog, "Use this correction");
  await expect(dialog.getByRole("alert")).toBeHidden();
  await expect(findExpression(page)).toHaveValue(`trigger.location == "salt and sea" && !customer.in_store`);
  await clickButton(dialog, "Edit in the builder");
  await expect(findValue(page, 1)).toHaveValue("salt and sea");
  await expect(findComparison(page, 2).getByRole("option", { selected: true })).toHaveText(["In store", "is false"]);
  await checkView(page);

  await dialog.getByRole("button", { name: "Close" }).click();
  await page.getByLabel("Language").selectOption("zh-CN");
  await clickButton(page, "编辑 new_friend");
  await clickButton(dialog, "编辑表达式");
  await dialog.getByLabel("表达式", { exact: true }).fill("customer.visits > 1 or customer.in_store");
  await clickButton(dialog, "保存");
  await expect(dialog.getByRole("alert")).toContainText("请用 &&");
  await expect(dialog.getByRole("button", { name: "采用此修正" })).toBeVisible();
  await checkView(page);
});
