import { expect, type Page } from "@playwright/test";
import { test as base, checkView, clickButton, enterText, expectTitle, findRow } from "./fixtures";
import { Balancer, Company, createKey, encodePart } from "./provider";
import { sendEvent, nameToken } from "./rig";

const test = base.extend<{ company: Company; balancer: Balancer }>({
  company: async ({ otherOrigins }, use) => {
    const company = await new Company().listen();
    otherOrigins.push(company.url);
    await use(company);
    await company.close();
  },
  balancer: async ({}, use) => {
    const balancer = await new Balancer().listen();
    await use(balancer);
    await balancer.close();
  },
});

const companyButton = "Sign in with your company account";
const readToken = (page: Page) => page.evaluate(() => sessionStorage.getItem("token") ?? "");
const askAs = (token: string, url: string) => fetch(url, { headers: { Authorization: `Bearer ${token}` } });

async function signIn(page: Page, account: string) {
  await clickButton(page, companyButton);
  await enterText(page, "Account", account);
}

test("a company account signs in through any node, with the rights of its groups", async ({
  page,
  rig,
  company,
  balancer,
}) => {
  const secret = "a secret+of/the:console";
  company.serve(balancer.url, secret);
  const oidc = { ...company.settings, client_secret_file: rig.writeFile("secret", `${secret}\n`) };
  const { url, urls } = await rig.startCluster(3, {}, { oidc });
  balancer.spreadOver(urls);
  const findStatus = async (token: string) => (await askAs(token, `${balancer.url}/v1/token`)).status;
  for (const location of ["harbour", "hill"])
    await sendEvent(url, { type: "stock.counted", sku: `${location}-pot`, location, quantity: 3 });

  await test.step("an account without rights is told so, and another is chosen", async () => {
    await page.goto(`${balancer.url}/#/stock`);
    await signIn(page, "visitor");
    await expect(page.getByRole("alert")).toContainText("visitor@shop.example has no role here");
    await checkView(page);
    await signIn(page, "mei");
    await expect(findRow(page, "harbour-pot")).toBeVisible();
    await expect(findRow(page, "hill-pot")).toBeHidden();
    await expect(page.getByText("mei@shop.example").first()).toBeVisible();
    expect(page.url()).toBe(`${balancer.url}/#/stock`);
  });

  const token = await readToken(page);
  await test.step("expired, foreign and unsigned tokens are refused", async () => {
    expect(await findStatus(company.signAgain(token, { jti: "another" }))).toBe(200);
    const refused = {
      expired: company.signAgain(token, { exp: Math.floor(Date.now() / 1000) - 1 }),
      "another issuer": company.signAgain(token, { iss: `${company.url}/other` }),
      "another application": company.signAgain(token, { aud: "payroll" }),
      "another key": company.signAgain(token, {}, createKey()),
      unsigned: `${encodePart({ alg: "none" })}.${token.split(".")[1]}.`,
    };
    for (const [name, each] of Object.entries(refused)) expect(await findStatus(each), name).toBe(401);
  });

  await test.step("a renewal brings the present groups", async () => {
    company.groups.mei = ["Store Staff", "/stores/hill"];
    await page.clock.setSystemTime(Date.now() + 301_000);
    await page.reload();
    await expect(findRow(page, "hill-pot")).toBeVisible();
    await expect(findRow(page, "harbour-pot")).toBeHidden();
  });

  await test.step("a rate-limited renewal does not end the sign-in, even after the token has expired", async () => {
    await page.route("**/sign-in/renew", (route) => route.fulfill({ status: 429, json: { detail: "retry later" } }));
    await page.clock.setSystemTime(Date.now() + 1_000_000);
    await page.evaluate((expired) => sessionStorage.setItem("token", expired), company.signAgain(token, { exp: 1 }));
    await page.reload();
    await expect(page.getByRole("alert")).toContainText("Retry later");
    await expect(page.getByRole("button", { name: companyButton })).toBeHidden();

    await page.unroute("**/sign-in/renew");
    await page.clock.setSystemTime(Date.now() + 1_010_000);
    await page.reload();
    await expect(findRow(page, "hill-pot")).toBeVisible();
  });

  await test.step("the next person is asked who they are, and a code from elsewhere is ignored", async () => {
    await clickButton(page, "Sign out");
    await clickButton(page, companyButton);
    await expect(page.getByLabel("Account")).toBeVisible();
    await page.goto(`${balancer.url}/?code=of-another&state=of-another`);
    await expect(page.getByRole("alert")).toContainText("not started in this tab");
  });

  await test.step("the provider's outage locks out no token", async () => {
    await company.close();
    expect(await findStatus(company.signAgain(token, { jti: "not seen before" }))).toBe(200);
    await enterText(page, "Token", nameToken("store"));
    await expectTitle(page, "Stock");
  });
});

test("a node starts while the provider hangs, and takes a company account once it is back", async ({
  page,
  rig,
  company,
}) => {
  const { url } = await rig.startCluster(1, {}, { oidc: company.settings });
  expect((await askAs(nameToken("store"), `${url}/v1/token`)).status).toBe(200);

  await company.close();
  await page.goto(`${url}/#/stock`);
  await clickButton(page, companyButton);
  await expect(page.getByRole("alert")).toContainText("identity provider can't be used");
  expect((await askAs(nameToken("store"), `${url}/v1/token`)).status).toBe(200);

  company.serve(url);
  await company.listen();
  const canStart = async () => (await page.request.post(`${url}/sign-in/start`, { data: { redirect_uri: url } })).ok();
  await expect.poll(canStart, { intervals: [100] }).toBe(true);
  await signIn(page, "mei");
  await expectTitle(page, "Stock");

  const expired = company.signAgain(await readToken(page), { exp: 1 });
  await page.evaluate((token) => sessionStorage.setItem("token", token), expired);
  await page.reload();
  await expect(page.getByText("Your session has expired")).toBeVisible();
});
