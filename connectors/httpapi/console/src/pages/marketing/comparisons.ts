// Converts between a condition's text and the rows of the builder. The variables come from the node.
import type { Schemas } from "$lib/api";

export type Variable = Schemas["ConditionVariable"];

/** Each operator's expression, in which `$field` and `$value` stand for a variable and a literal. */
const forms = {
  equals: "$field == $value",
  differs: "$field != $value",
  above: "$field > $value",
  atLeast: "$field >= $value",
  below: "$field < $value",
  atMost: "$field <= $value",
  oneOf: "$field in [$value]",
  noneOf: "!($field in [$value])",
  startsWith: "$field.startsWith($value)",
  endsWith: "$field.endsWith($value)",
  contains: "$field.contains($value)",
  includes: "$value in $field",
  excludes: "!($value in $field)",
  isTrue: "$field",
  isFalse: "!$field",
};
export type Operator = keyof typeof forms;

/** The operators of each kind of variable, the default first. */
export const operators: Record<Variable["kind"], [Operator, ...Operator[]]> = {
  number: ["above", "atLeast", "below", "atMost", "equals", "differs"],
  text: ["equals", "differs", "oneOf", "noneOf", "startsWith", "endsWith", "contains"],
  texts: ["includes", "excludes"],
  flag: ["isTrue", "isFalse"],
};

export const takesSeveral = (operator: Operator) => forms[operator].includes("[");
export const takesPartOfText = (operator: Operator) => forms[operator].startsWith("$field.");

export interface Comparison {
  /** The variable's name, or empty until one is chosen. */
  field: string;
  operator: Operator;
  /** Numbers are kept as their digits, because a condition's integers have 64 bits. */
  values: string[];
}

export interface Comparisons {
  joiner: "&&" | "||";
  rows: Comparison[];
}

export const findVariable = (variables: Variable[], field: string) => variables.find(({ name }) => name === field);

export function createComparison(variable?: Variable): Comparison {
  if (!variable) return { field: "", operator: "equals", values: [] };
  const first = variable.kind === "number" ? "0" : variable.open ? "" : (variable.values?.[0] ?? "");
  return {
    field: variable.name,
    operator: operators[variable.kind][0],
    values: variable.kind === "flag" ? [] : [first],
  };
}

/** Rows without a field are left out. Conditions understand every escape that JSON writes. */
export function formatCondition({ joiner, rows }: Comparisons, variables: Variable[]): string {
  function formatRow({ field, operator, values }: Comparison) {
    const isNumber = findVariable(variables, field)?.kind === "number";
    const literals = values.map((value) => (isNumber ? value : JSON.stringify(value))).join(", ");
    return forms[operator].replace(/\$\w+/g, (name) => (name === "$field" ? field : literals));
  }
  return rows
    .filter((row) => row.field)
    .map(formatRow)
    .join(` ${joiner} `);
}

// Other escapes are left to the expression view. So are line breaks, which a text field would drop.
const escape = String.raw`\\(?:[\\"'bft]|u(?!000[adAD])[0-9a-fA-F]{4})`;
const text = String.raw`"(?:${escape}|[^"\\\r\n])*"|'(?:${escape}|[^'\\\r\n])*'`;
const tokenPattern = new RegExp(String.raw`${text}|-?\d+|\$?\w+|&&|\|\||[=!<>]=|[^ \t\r\n]`, "g");
const splitTokens = (condition: string): string[] => condition.match(tokenPattern) ?? [];

/** Returns the value of a literal, unless it is not of the variable's kind. */
function parseLiteral(token: string, { kind }: Variable): string | undefined {
  if (kind === "number") return /^-?\d+$/.test(token) ? token : undefined;
  if (!/^["']./s.test(token)) return undefined; // a lone quote is a string that the pattern has not accepted
  const unescape = (found: string): string => (found === "\\'" ? "'" : JSON.parse(`"${found}"`));
  return token.slice(1, -1).replace(new RegExp(escape, "g"), unescape);
}

/** Returns the row if the tokens are exactly this operator's form. */
function matchForm(tokens: string[], variable: Variable, operator: Operator): Comparison | undefined {
  const values = tokens.flatMap((token) => parseLiteral(token, variable) ?? []);
  const hasRightCount = takesSeveral(operator) ? values.length > 0 : values.length === Number(variable.kind !== "flag");
  const row = { field: variable.name, operator, values };
  const respell = (token: string) => JSON.stringify(parseLiteral(token, variable) ?? [token]);
  const written = splitTokens(formatCondition({ joiner: "&&", rows: [row] }, [variable]));
  return hasRightCount && written.map(respell).join() === tokens.map(respell).join() ? row : undefined;
}

function parseRow(tokens: string[], variables: Variable[]): Comparison | undefined {
  if (tokens[0] === "(" && tokens.at(-1) === ")") return parseRow(tokens.slice(1, -1), variables);
  const joined = tokens.join("");
  return variables
    .filter(({ name }) => joined.includes(name))
    .flatMap((variable) => operators[variable.kind].map((operator) => matchForm(tokens, variable, operator)))
    .find(Boolean);
}

/** Returns undefined for a condition that the builder can't represent, such as one that mixes && and ||. */
export function parseCondition(condition: string, variables: Variable[]): Comparisons | undefined {
  const tokens = splitTokens(condition);
  const joiner = tokens.includes("||") ? "||" : "&&";
  const parts: string[][] = tokens.length ? [[]] : [];
  for (const token of tokens) {
    if (token === joiner) parts.push([]);
    else parts.at(-1)?.push(token);
  }
  const rows = parts.flatMap((part) => parseRow(part, variables) ?? []);
  return rows.length === parts.length ? { joiner, rows } : undefined;
}
