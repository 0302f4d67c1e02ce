// Pictures of each view for a person to look at. They are taken only if $SCREENSHOTS names a folder.
import { expect, test, type Page } from "@playwright/test";

const folder = process.env.SCREENSHOTS;
const languages = ["en", "zh-CN"];
let views = 0;

/** Runs in the page. It notes the last button that was clicked outside a dialog, by a selector that holds in any language. */
function noteOpeners() {
  const describe = (element: Element): string => {
    const parent = element.parentElement;
    return parent ? `${describe(parent)} > :nth-child(${[...parent.children].indexOf(element) + 1})` : "html";
  };
  const noteClick = ({ target }: Event) => {
    const button = (target as Element).closest("button:not(dialog *)");
    if (button) document.body.dataset.opener = describe(button);
  };
  addEventListener("click", noteClick, true);
}

export async function prepareScreenshots(page: Page) {
  if (folder) await page.addInitScript(noteOpeners);
}

/** Opens the same view and its dialog in another language. What was typed is not copied. */
async function openTwin(page: Page, locale: string) {
  const twin = await page.context().browser()?.newPage({ locale, viewport: page.viewportSize() });
  if (!twin) throw new Error("the page has no browser");
  const { stored, opener } = await page.evaluate(() => ({
    stored: Object.entries(sessionStorage),
    opener: document.querySelector("dialog[open]") && document.body.dataset.opener,
  }));
  await twin.addInitScript((entries) => entries.forEach(([key, value]) => sessionStorage.setItem(key, value)), stored);
  await twin.goto(page.url());
  await twin.locator("h1").waitFor();
  await expect(twin.getByRole("progressbar")).toHaveCount(0);
  if (opener && (await twin.locator(opener).count())) await twin.locator(opener).dispatchEvent("click");
  await expect(twin.getByRole("progressbar")).toHaveCount(0);
  return twin;
}

/** Saves the view in each language, in light and in dark, at the size that the test has chosen. */
export async function saveScreenshots(page: Page) {
  if (!folder) return;
  test.setTimeout(0);
  const name = `${test.info().title.slice(0, 24)} ${++views}`.replace(/\W+/g, "-");
  for (const language of languages) {
    const shown = language === "en" ? page : await openTwin(page, language);
    for (const colorScheme of ["dark", "light"] as const) {
      await shown.emulateMedia({ colorScheme });
      await shown.locator(`html[data-theme=${colorScheme}]`).waitFor();
      const hasDialog = await shown.evaluate(() => {
        scrollTo(0, 0); // or the header would lie across the picture
        return document.querySelector("dialog[open]") !== null;
      });
      await shown.screenshot({ path: `${folder}/${name}-${language}-${colorScheme}.png`, fullPage: !hasDialog });
    }
    if (shown !== page) await shown.close();
  }
}
