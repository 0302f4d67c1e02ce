import { expect, test } from "@playwright/test";
import { formatCondition, parseCondition, type Variable } from "../src/pages/marketing/comparisons";

const variables: Variable[] = [
  { name: "a.number", kind: "number" },
  { name: "a.text", kind: "text" },
  { name: "a.texts", kind: "texts" },
  { name: "a.flag", kind: "flag" },
];

function rewrite(condition: string) {
  const parsed = parseCondition(condition, variables);
  return parsed && formatCondition(parsed, variables);
}

test("the builder reads back each condition that it writes", () => {
  for (const condition of [
    "",
    "a.number > -1 && a.number <= 9223372036854775807 && a.number != 0",
    'a.flag || !a.flag || "x" in a.texts || !("y" in a.texts)',
    'a.text in ["x", "y"] && !(a.text in ["z"]) && a.text != ""',
    'a.text.startsWith("x") || a.text.endsWith("y") || a.text.contains("z")',
    String.raw`a.text == "a.flag && \"b\" || 'c' \\n \t \u0001 $& $field // 茶🍵"`,
  ])
    expect(rewrite(condition)).toBe(condition);
  expect(rewrite(`(a.text=='it\\'s "so"')\n&&( a.flag )`)).toBe(String.raw`a.text == "it's \"so\"" && a.flag`);
});

test("the builder declines what it would change", () => {
  const conditions = [
    ...["true", "a.other > 1", "a.number > 1.5", "a.number > 0x10", "a.number + 1 > 2", "1 < a.number"],
    ...[
      "a.flag && a.flag || a.flag",
      "a.flag && (a.flag || a.flag)",
      "!(a.flag && a.flag)",
      "a.flag &&",
      "a.flag // x",
    ],
    ...['a.number == "1"', "a.text == 1", "a.text in []", 'a.text == "x", "y"', '!a.text == "x"', 'a.text == "x'],
    ...['a.text == r"x"', 'a.text == """x"""', String.raw`a.text == "\x41"`, String.raw`a.text == "x\ny"`],
  ];
  expect(conditions.filter((condition) => parseCondition(condition, variables))).toEqual([]);
});
