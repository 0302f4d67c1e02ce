import { expect, type CDPSession, type Page } from "@playwright/test";
import { clickButton, clickLink, findCard, test } from "./fixtures";
import { callApi } from "./rig";

const rate = 2000;
const seconds = Number(process.env.ANABRANCH_LOAD_SECONDS ?? 300);

async function timeAction(action: () => Promise<void>) {
  const start = Date.now();
  await action();
  return Date.now() - start;
}

async function takeSample(page: Page, devtools: CDPSession) {
  const clickMs = await timeAction(async () => {
    await clickButton(page, "Search");
    await page.getByRole("dialog").waitFor();
  });
  await page.keyboard.press("Escape");
  await devtools.send("HeapProfiler.collectGarbage");
  const { usedSize } = await devtools.send("Runtime.getHeapUsage");
  const { nodes } = await devtools.send("Memory.getDOMCounters");
  return { clickMs, heapKiB: Math.round(usedSize / 1024), nodes };
}

test("Live stays usable and level at 2,000 decisions a second", async ({ page, rig }) => {
  test.skip(process.env.ANABRANCH_TIER !== "full", "takes five minutes: set ANABRANCH_TIER=full");
  test.setTimeout((2 * seconds + 120) * 1000);
  const { broker, kafka } = await rig.startBroker();
  const url = await rig.startDev(["--kafka", kafka]);
  await page.goto(url);
  await expect(page.locator("canvas")).toHaveCount(2);
  const devtools = await page.context().newCDPSession(page);
  const decisions = findCard(page, "Latest decisions");
  // The broker numbers its orders, so the page itself tells how far it has come.
  const readNewest = async () => Number(/L-(\d+)/.exec(await decisions.innerText())?.[1] ?? 0);

  await broker.command(`rate ${rate}`);
  const start = new Date();
  const samples = [];
  for (let tenth = 1; tenth <= 10; tenth++) {
    await expect.poll(readNewest, { timeout: 90_000, intervals: [500] }).toBeGreaterThan((rate * seconds * tenth) / 10);
    samples.push(await takeSample(page, devtools));
  }
  const behindSeconds = (Date.now() - start.getTime()) / 1000 - (await readNewest()) / rate;
  const steps: { decisions: number }[] = (
    await callApi(`${url}/v1/activity?after=${start.toISOString()}`)
  ).points.slice(1);
  const achieved = steps.reduce((sum, step) => sum + step.decisions, 0) / steps.length;
  await decisions.hover();
  const openMs = await timeAction(async () => {
    await clickLink(decisions, /^L-/);
    await findCard(page, "Why this location").waitFor();
  });
  console.table(samples);
  console.log({ achieved, behindSeconds, openMs });

  expect(achieved).toBeGreaterThan(0.97 * rate);
  expect(behindSeconds).toBeLessThan(5);
  expect(openMs).toBeLessThan(2000);
  expect(Math.max(...samples.map((sample) => sample.clickMs))).toBeLessThan(1000);
  for (const field of ["heapKiB", "nodes"] as const) {
    const values = samples.map((sample) => sample[field]);
    expect(Math.max(...values.slice(-3)), field).toBeLessThan(1.2 * Math.max(...values.slice(0, 4)));
  }
});
