import { expect, type Page } from "@playwright/test";
import { checkAccessibility, checkView, clickLink, enterText, expectTitle, findCard, test } from "./fixtures";
import { callApi, nameToken } from "./rig";

const expectHealth = (page: Page) => expect(page.getByText("Cluster healthy")).toBeVisible({ timeout: 90_000 });

async function expectWithinFiveSeconds(page: Page, text: string) {
  const start = Date.now();
  await page.getByText(text).first().waitFor({ timeout: 5000 });
  console.log(`"${text}" after ${Date.now() - start} ms`);
}

test("a stopped node shows on the first page, also if it served the page", async ({ page, rig }) => {
  const { url, killNode } = await rig.startCluster(3);
  await page.goto(url);
  await enterText(page, "Token", nameToken("admin"));
  await expectHealth(page);
  await killNode("n3");
  await expectWithinFiveSeconds(page, "Node n3 is unreachable");
  await expect(page.getByText("What to do").first()).toBeVisible();
  await killNode("n2");
  await expect(page.getByText("The node that serves this page is not ready")).toBeVisible();
  await expect(page.getByText("Nodes n2, n3 are unreachable").first()).toBeVisible();
  await checkAccessibility(page);
  await killNode("n1");
  await expectWithinFiveSeconds(page, "The node that serves this page is not responding");
  await expect(page.getByRole("link", { name: "Open this page on" })).toHaveCount(2);
  await checkAccessibility(page);
});

test("a page whose node has stopped leads to the same page on another", async ({ page, rig, otherOrigins }) => {
  const { url, killNode } = await rig.startCluster(3);
  otherOrigins.push(url);
  await page.goto(`${url}/#/cluster`);
  await enterText(page, "Token", nameToken("admin"));
  await expectHealth(page);
  await killNode("n3");
  await expect(page.getByText("Node n3 is unreachable").first()).toBeVisible();
  await killNode("n1");
  await expect(page.getByRole("link", { name: "Open this page on" })).toHaveCount(1);
  await clickLink(page, "Open this page on n2");
  await enterText(page, "Token", nameToken("admin"));
  await expectTitle(page, "Cluster");
  await expect(page.getByText("Nodes n1, n3 are unreachable").first()).toBeVisible();
});

test("a refused topic and a backlog show on the first page", async ({ page, rig }) => {
  const { broker, kafka } = await rig.startBroker();
  await page.goto(await rig.startDev(["--kafka", kafka, "--no-sample"]));
  await expectHealth(page);
  await broker.command("refuse retail.allocations");
  await broker.command("orders 1");
  await expectWithinFiveSeconds(page, "Kafka rejects writes to a topic");
  await expect(page.getByRole("main")).toContainText("retail.allocations");
  await checkView(page);
  await broker.command("allow retail.allocations");
  await expectHealth(page);
  await broker.command("orders 150000");
  await expectWithinFiveSeconds(page, "A backlog is being processed");
});

test("Cluster shows zones, where the groups live, and a move", async ({ page, rig }) => {
  const { url, killNode } = await rig.startCluster(4, { groups: 3, replication_factor: 3 });
  await page.goto(url);
  await enterText(page, "Token", nameToken("admin"));
  await page.getByText("Cluster healthy").click();
  const placement = findCard(page, "Placement");
  await expect(findCard(page, "Nodes")).toContainText("zone-3");
  await expect(placement.getByText(/^n\d/)).toHaveCount(9);
  await expect(placement.getByText(", leader")).toHaveCount(3);
  await killNode("n4");
  await expect(placement).toContainText("n4, unreachable");
  await expect(() => callApi(`${url}/v1/cluster/remove`, { node: "n4", force: true })).toPass();
  await page.getByText(/replicas? to move/).waitFor();
  await expect(placement).not.toContainText("n4");
  await checkView(page);
});

test("Cluster shows the archive", async ({ page, rig }) => {
  await page.goto(await rig.startDev(["--archive", "--no-sample"]));
  await page.getByText("Cluster healthy").click();
  const archive = findCard(page, "Archive");
  await expect(archive).toContainText("7 days");
  await expect(archive).not.toContainText("None known");
  await checkView(page);
});
