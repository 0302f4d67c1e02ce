import { AxeBuilder } from "@axe-core/playwright";
import { test as base, expect, type Locator, type Page } from "@playwright/test";
import { randomUUID } from "node:crypto";
import { callApi, nameToken, Rig, type Holder } from "./rig";
import { prepareScreenshots, saveScreenshots } from "./screenshots";

export const test = base.extend<{ rig: Rig; otherOrigins: string[] }, { shop: string }>({
  rig: async ({}, use) => {
    const rig = new Rig();
    await use(rig);
    await rig.stop();
  },

  /** The address of a sample shop that the tests share. */
  shop: [
    async ({}, use) => {
      const rig = new Rig();
      try {
        const url = await rig.startDev();
        await expect(() => callApi(`${url}/v1/orders/F-0000`)).toPass({ timeout: 60_000 });
        await use(url);
      } finally {
        await rig.stop();
      }
    },
    { scope: "worker" },
  ],

  /** Origins that a test may request besides that of its last page, such as an identity provider. */
  otherOrigins: ({}, use) => use([]),

  /** Fails any test in which a script throws, another host is asked, or an address holds a secret. */
  page: async ({ page, otherOrigins }, use) => {
    const faults: string[] = [];
    const addresses: string[] = [];
    page.on("pageerror", (error) => faults.push(String(error)));
    page.on("console", (message) => {
      if (/Content.Security.Policy/.test(message.text())) faults.push(message.text());
    });
    page.on("request", (request) => addresses.push(request.url()));
    page.on("framenavigated", (frame) => addresses.push(frame.url()));
    await prepareScreenshots(page);
    await use(page);
    const secrets = ["secret-token", "shopper-"];
    const origins = [new URL(page.url()).origin, ...otherOrigins];
    expect(faults).toEqual([]);
    expect(addresses.filter((address) => !origins.includes(new URL(address).origin))).toEqual([]);
    expect(addresses.filter((address) => secrets.some((secret) => address.includes(secret)))).toEqual([]);
  },
});

export const findCard = (page: Page, name: string) => page.getByRole("region", { name, exact: true });
export const findMenu = (page: Page) => page.getByRole("navigation", { name: "Pages" });
export const findRow = (within: Page | Locator, text: string) => within.locator("tbody tr", { hasText: text }).first();
export const clickLink = (within: Page | Locator, name: string | RegExp) =>
  within.getByRole("link", { name, exact: true }).first().click();
export const clickButton = (within: Page | Locator, name: string) =>
  within.getByRole("button", { name, exact: true }).first().click();
export const expectTitle = (page: Page, title: string | RegExp) => expect(page.locator("h1")).toHaveText(title);

export async function openSection(page: Page, name: string) {
  await clickLink(findMenu(page), name);
  await expectTitle(page, name);
}

export async function enterText(page: Page, label: string, text: string) {
  const field = page.getByLabel(label, { exact: true }).and(page.locator("input"));
  await field.fill(text);
  await field.press("Enter");
}

export async function signIn(page: Page, url: string, holder: Holder) {
  await page.goto(url);
  await enterText(page, "Token", nameToken(holder));
  await expect(page.getByLabel("Token", { exact: true })).toBeHidden();
  await expect(page.locator("h1")).toBeVisible();
}

/** Sends a batch, all of which must be applied. A busy node may take only a part in time, and then gets it again. */
export async function sendEvents(url: string, events: object[]) {
  const batch = events.map((event) => ({ id: randomUUID(), ...event }));
  const sendBatch = (): ReturnType<typeof callApi> =>
    callApi(`${url}/v1/events`, batch).catch((error) => {
      if (!String(error).includes("outcome_unknown")) throw error;
      return sendBatch();
    });
  const answer = await sendBatch();
  const outcomes: { outcome: string }[] = answer.events ?? [answer];
  expect(outcomes.filter(({ outcome }) => !["applied", "duplicate"].includes(outcome)).slice(0, 3)).toEqual([]);
}

/** Would run, and fail its test, if a page took it for markup. */
export const markup = `<img src=x onerror="throw 1"><b>bold</b>`;

/** Checks that a view has loaded, and is accessible. */
export async function checkView(page: Page) {
  await expect(page.getByRole("progressbar")).toHaveCount(0);
  await expect(page.getByRole("button", { name: "Try again" })).toHaveCount(0);
  await saveScreenshots(page);
  await checkAccessibility(page);
}

/** Checks that a page fits its width and that axe finds nothing serious: in light on a desk, and in dark on a phone. */
export async function checkAccessibility(page: Page) {
  const viewport = page.viewportSize();
  for (const [colorScheme, width] of [
    ["dark", 390],
    ["light", 1440],
  ] as const) {
    await page.emulateMedia({ colorScheme });
    await page.setViewportSize({ width, height: 900 });
    await page.locator(`html[data-theme=${colorScheme}]`).waitFor();
    // Loading axe takes longer than its checks, so a page that has it gets an empty script.
    const axeSource = (await page.evaluate(() => "axe" in window)) ? ";" : undefined;
    // The legacy mode opens no second page, which only frames would need.
    const { violations } = await new AxeBuilder({ page, axeSource })
      .setLegacyMode()
      .options({ resultTypes: ["violations"], preload: false })
      .analyze();
    const serious = violations.filter(({ impact }) => impact === "serious" || impact === "critical");
    expect.soft(serious.map(({ id, nodes }) => `${id}: ${nodes[0]?.html} ${nodes[0]?.failureSummary}`)).toEqual([]);
    expect.soft(await page.evaluate(() => document.documentElement.scrollWidth)).toBeLessThanOrEqual(width);
  }
  if (viewport) await page.setViewportSize(viewport);
}
