import { expect, test } from "@playwright/test";
import { IntlMessageFormat } from "intl-messageformat";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { endSentence, SentenceTranslator } from "../src/lib/sentences";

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
  expect(entries.map(({ key }) => key).filter((key) => !key.startsWith("node:") && !isUsed(key))).toEqual([]);
});

/** Lists the values of the API's enums, but not those that only steer a request. */
function listEnums(part: unknown): unknown[] {
  if (!(part instanceof Object)) return [];
  if ("name" in part && /^(GS1-.*|consistency|format|orderDirection)$/.test(String(part.name))) return [];
  return Object.entries(part).flatMap(([name, value]) =>
    /^(x-extensible-)?enum$/.test(name) ? value : listEnums(value),
  );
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

/** Returns codes.md with the quotes that the page of a dead letter shows. */
const readCodes = () => readText("docs/reference/codes.md").replace(/`([^`]*)`/g, "“$1”");

test("the node still says the fixed words of every node: entry", () => {
  const folders = [
    "operators",
    "connectors/report",
    "connectors/wire",
    "connectors/comparison",
    "connectors/policyfile",
    "connectors/httpapi/retailapi",
    "connectors/httpapi/problem",
    "engine/archive/backtest",
    "internal/app/retailbacktest",
    "internal/app/cli/backtestcmd",
  ];
  const sources =
    folders.map((folder) => readSources(folder, /(?<!_gen)\.go$/)).join("\n") + readText("connectors/cluster.go");
  const code = sources.replace(/^\t*\/\/.*/gm, "").replace(/" ?\+\s*"/g, "");
  const said =
    findAll(code, /"((?:[^"\\\n]|\\.)*)"/g)
      .join("\n")
      .replaceAll("%%", "%") + readCodes();
  // Punctuation next to a placeholder often comes from another literal.
  const listFixedWords = (key: string) => key.split(/^node:|[ ,.:;()]*\{\w+\}[ ,.:;()]*/);
  const keys = entries.map(({ key }) => key).filter((key) => key.startsWith("node:"));
  expect(keys.length).toBeGreaterThan(0);
  expect(keys.filter((key) => listFixedWords(key).some((words) => !said.includes(words)))).toEqual([]);
});

const chinese = new SentenceTranslator(
  new Map(entries.filter(({ language }) => language === "zh-CN").map(({ key, text }) => [key, text])),
);

test("the advice on dead letters and the effects of switches have Chinese", () => {
  const section = findAll(readCodes(), /^## Codes of dead letters$(.*?)^#+ Codes of conditions$/gms).join();
  const cells = findAll(section, /^\| “\w+” \| (.*) \|$/gm).flatMap((row) => row.split(" | "));
  const advice = cells.map((cell) => cell.replace(/\. See \[.*/, ""));
  const texts = [...advice, ...findAll(readText("operators/policy/switches.go"), /WhileOff: "(.*)"/g)];
  expect(texts).toEqual(expect.arrayContaining(["Fix the sender", "no coupon is granted"]));
  expect(texts.filter((text) => chinese.translate(text) === text)).toEqual([]);
});

/** The files, with their constants, that answer the requests of store pages or handle the events that those send. */
const storeHandlers: [folder: string, names: RegExp][] = [
  ["connectors/httpapi", /^(api|batch|events|guard|limit|lists|listquestion|lookup|parameter|startup)\.go$/],
  ["connectors/httpapi", /^(access|backend|problem|route)\/\w+\.go$/],
  ["connectors/httpapi/retailapi", /^(guide\w*|coupons|returns|commands|eventaccess\w*|ownership)\.go$/],
  ["operators/order", /^(fulfilment|shipment|tostore|pickup|reallocate|returns|earlyreturn|match|verdict)\.go$/],
  ["operators/order", /^(intake\/\w+|till\/(refund|receipt_return|returncheck)|trade\/\w+|preview\/returns)\.go$/],
  ["operators", /^(action\/router|event\/(validate|bundle)|coupon\/(coupon|check))\.go$/],
];

/** The decoder and the core choose these without naming them in a handler. */
const indirectCodes = [
  ...["missing_field", "string_too_long", "invalid_utf8", "identifier_invalid", "clock_ahead", "clock_behind"],
  ...["operator_error", "operator_panic", "row_too_large", "record_too_large", "too_many_emits", "too_many_rows"],
];

function listStoreCodes(): string[] {
  const definitions = readSources("connectors", /(?<!_gen)\.go$/) + readSources("operators", /(?<!_gen)\.go$/);
  const handlers = storeHandlers.map(([folder, names]) => readSources(folder, names)).join("\n");
  const uses =
    /(?:Rejectf\(|refuseReturn\(|\bNew\([\w.]+,\s*|Code: |Reason: |return )((?:\w+\.)?(?:[cC]ode|Reason)[A-Z]\w+)\b(?!\()/g;
  const codes = [...new Set(findAll(handlers, uses))].map((use) => {
    const definition = new RegExp(`\\b${use.split(".").at(-1)} += "(\\w+)"`, "g");
    // Several packages may have a constant of one name. That of a handler wins.
    const [code] = [...findAll(handlers, definition), ...findAll(definitions, definition)];
    return code ?? `the value of ${use}`;
  });
  return [...new Set([...codes, ...indirectCodes])];
}

test("every error that store pages can get has Chinese", () => {
  const script = readText(join(source, "lib/errors.ts"));
  const explained = findAll(script, /"([a-z0-9_]+)"/g);
  const codes = listStoreCodes();
  expect(codes).toEqual(expect.arrayContaining(["unavailable", "nothing_reserved", "not_shipped", "expired"]));
  expect(codes.filter((code) => !explained.includes(code))).toEqual([]);

  const scripts = script + readSources(source, /^(lib\/(request|write)\.ts|pages\/store\/.*\.(ts|svelte))$/);
  const texts = findAll(scripts, /\bt\(\s*"([^"]*\.)"/g);
  const isTranslated = (english: string) =>
    entries.some(({ language, key, text }) => language === "zh-CN" && key === english && /\p{Script=Han}/u.test(text));
  expect(texts).toContain("The node is not responding.");
  expect(texts.filter((english) => !isTranslated(english))).toEqual([]);
});

const sentenceCases: [name: string, english: string, translation: string][] = [
  ["fixed words", "needs no stock", "无需库存"],
  ["numbers in another order", "time is up, 1.5 of 3 units", "已超时，3 件中已分配 1.5 件"],
  ["a word for a number", "time is up, some of 3 units", "time is up, some of 3 units"],
  ["more words than its entry", "needs no stock today", "needs no stock today"],
  ["no words", "", ""],
  ["nested clauses", "sh-1: 0 to promise (1 on hand, 1 safety)", "sh-1：可承诺 0（账面库存 1，安全库存 1）"],
  ["an unknown clause", "needs no stock; on hold; who knows", "无需库存；已暂停; who knows"],
  ["two entries that fit", "ranked last for a low service score: a, b and others", "因服务评分低而排在最后：a, b 等"],
  ["a list", "tea: 0 here, 2 at a, 1 at b (closed now)", "tea：本店库存 0，a 有 2，b 有 1（当前未营业）"],
  [
    "an obstacle",
    "the order was not changed: 2 × tea wanted; a has none to promise",
    "订单保持不变：需要 2 × tea；a 没有可承诺的库存",
  ],
  [
    "a product before it",
    "Tea, red (t-1): The stock will run out. Reorder 5. Nearest: 2 at a, 1 at b.",
    "Tea, red (t-1)：库存即将售罄。建议补货 5。最近的有货网点：a 有 2，b 有 1。",
  ],
  ["a missed deadline", "sourced again: not accepted in time at a", "重新寻源：a 未按时接单"],
  ["a code", "the reservation holds nothing: expired", "该预留未占用库存：已过期"],
  ["names that are entries", "moved to closed by welcome: on hold", "由 welcome 改派至 closed：on hold"],
  ["a name with separators", "Dune; Part: 2, red: sold out", "Dune; Part: 2, red：已售罄"],
  ["a name with markup", "looked at <b>$& {n}</b> 2 times", "浏览过 <b>$& {n}</b> 2 次"],
];

for (const [name, english, translation] of sentenceCases) {
  test(`a sentence of the node with ${name}`, () => {
    expect(chinese.translate(english)).toBe(translation);
    expect(new SentenceTranslator(new Map()).translate(english)).toBe(english);
  });
}

test("the metrics of a lift are translated, but not a user's words that end like one", () => {
  expect(chinese.translate("buyers, purchases, CNY revenue")).toBe("购买率，购买次数，收入（CNY）");
  expect(chinese.translate("more revenue")).toBe("more revenue");
});

test("a sentence that can be read in very many ways stays English, and is given up soon", () => {
  const start = performance.now();
  for (const part of [": ", ", ", "; ", "a: b, ", "1 here, ", "1"]) {
    for (const count of [450, 100_000]) {
      const english = part.repeat(count) + "?";
      expect(chinese.translate(english) === english, `${count} × ${part}`).toBe(true);
    }
  }
  expect(performance.now() - start).toBeLessThan(5_000);
});

test("a sentence ends with the full stop of its own language", () => {
  const cases: [text: string, language: string, stop: string][] = [
    ["库存为 3", "zh-CN", "。"],
    ["ann：asked for it", "zh-CN", "。"],
    ["Often bought with 羊毛衫", "en", "."],
    ["There is no item 羊毛衫", "zh-CN", "."],
    ["已完成。", "zh-CN", ""],
    ["", "en", ""],
  ];
  for (const [text, language, stop] of cases) expect(endSentence(text, language)).toBe(text + stop);
  expect(endSentence("浏览过 green tea", "zh-CN", true)).toBe("浏览过 green tea。");
});
