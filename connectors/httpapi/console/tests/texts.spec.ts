import { expect, test } from "@playwright/test";
import { IntlMessageFormat } from "intl-messageformat";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";

const root = fileURLToPath(new URL("../../../../", import.meta.url));
const source = "connectors/httpapi/console/src";
const readText = (path: string) => readFileSync(join(root, path), "utf8");

function readSources(folder: string, names: RegExp): string {
  return readdirSync(join(root, folder), { recursive: true, encoding: "utf8" })
    .filter((name) => names.test(name) && !/_test\.go$|\.d\.ts$/.test(name))
    .map((name) => readText(join(folder, name)))
    .join("\n");
}

/** Lists what the first group of a pattern matches. */
const findAll = (text: string, pattern: RegExp) => [...text.matchAll(pattern)].map((match) => match[1] ?? "");

const entries = readdirSync(join(root, source, "locales")).flatMap((file) => {
  const catalogue: Record<string, string> = JSON.parse(readText(join(source, "locales", file)));
  return Object.entries(catalogue).map(([key, text]) => ({ language: file.split(".")[0], key, text }));
});

function listPlaceholders(elements: ReturnType<IntlMessageFormat["getAst"]>): string[] {
  return elements.flatMap((element) => {
    const isLiteral = element.type === 0;
    if (isLiteral || !("value" in element)) return [];
    const options = "options" in element ? Object.values(element.options) : [];
    return [element.value, ...options.flatMap((option) => listPlaceholders(option.value))];
  });
}

function describePlaceholders(text: string): string {
  try {
    const elements = new IntlMessageFormat(text, "en", undefined, { ignoreTag: true }).getAst();
    return [...new Set(listPlaceholders(elements))].sort().join();
  } catch (error) {
    throw new Error(`This is no ICU message: ${text}`, { cause: error });
  }
}

test("a translation is an ICU message with the placeholders of its English", () => {
  expect(entries.length).toBeGreaterThan(0);
  expect(entries.filter(({ key, text }) => !text || describePlaceholders(key) !== describePlaceholders(text))).toEqual(
    [],
  );
});

test("no entry of a catalogue is unused", () => {
  const scripts = readSources(source, /\.(ts|svelte)$/);
  const reports = readSources("connectors/report", /\.go$/);
  const literals = findAll(scripts, /\bt\(\s*("(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*')/g);
  const texts = new Set(literals.map((literal) => literal.slice(1, -1).replace(/\\(["'\\])/g, "$1")));
  const operators = readSources("operators", /(?<!_gen)\.go$/);
  const everything = [scripts, reports, operators, readText("docs/openapi.json"), readText("docs/reference/codes.md")];
  // The names of a policy's durations are shown without their unit.
  const words = new Set(findAll(everything.join("\n"), /([\w.-]*\w)/g).map((word) => word.replace(/_us$/, "")));
  const isUsed = (key: string) =>
    /^(code|column):/.test(key) ? words.has(key.split(":")[1] ?? "") : texts.has(key) || reports.includes(`"${key}"`);
  expect(entries.map(({ key }) => key).filter((key) => !isUsed(key))).toEqual([]);
});

/** Lists the values of the API's enums, but not those that only steer a request. */
function listEnums(part: unknown): unknown[] {
  if (!(part instanceof Object)) return [];
  if ("name" in part && /^(GS1-.*|consistency|format|orderDirection)$/.test(String(part.name))) return [];
  return Object.entries(part).flatMap(([name, value]) => (name === "enum" ? value : listEnums(value)));
}

test("every language names the codes of the API, of dead letters and of reports", () => {
  const reports = readSources("connectors/report", /\.go$/);
  const codes = [
    ...listEnums(JSON.parse(readText("docs/openapi.json"))).filter((value) => typeof value === "string"),
    ...findAll(readText("docs/reference/codes.md").replace(/^## Errors of the API$.*?^## /ms, ""), /^\| `(\w+)`/gm),
    ...findAll(reports, /(?:\bname: |\bnew[A-Z]\w+\(|\bby\w+: +\{)"([\w-]+)", /g),
  ].filter((code) => !["", "0", "true"].includes(code));
  expect(codes).toEqual(expect.arrayContaining(["backordered", "pickup_invalid", "net_sales", "city_tier"]));
  for (const language of new Set(entries.map((entry) => entry.language))) {
    const keys = new Set(entries.filter((entry) => entry.language === language).map(({ key }) => key));
    expect(
      [...new Set(codes)].filter((code) => !keys.has(`code:${code}`)),
      language,
    ).toEqual([]);
  }
});
