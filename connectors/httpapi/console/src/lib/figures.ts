// Reads back what format.ts has written, so that a table can sort and export its cells without being told their values.
import { durationUnits } from "./format";
import { locale } from "./translate";

export interface Figure {
  /** With a point and without grouping. A share is a fraction, and a duration is in seconds. */
  plain: string;
  kind: "number" | "money" | "duration";
  currency?: string;
  /** The text has nothing else. */
  isAlone: boolean;
}

const sample = new Intl.NumberFormat(locale).formatToParts(1_000_000.5);
const [group = ",", decimal = "."] = ["group", "decimal"].map(
  (type) => sample.find((part) => part.type === type)?.value,
);
const units = [...durationUnits.map(({ name }) => name), "[A-Z]{3}"].join("|");
const pattern = new RegExp(
  `(?<sign>[-−+])?(?<whole>\\d+(?:[${group}]\\d{2,})*)(?:[${decimal}](?<fraction>\\d+))?` +
    `(?:(?<percent>\\s?%)|\u00a0(?<unit>${units})(?![A-Za-z]))?`,
);

/** Drops the noise of binary fractions. */
const scale = (plain: string, factor: number) => String(Number((Number(plain) * factor).toPrecision(12)));

/** Finds the first number, share, amount or duration in a text. */
export function findFigure(text: string): Figure | undefined {
  const match = pattern.exec(text);
  if (!match) return undefined;
  const { sign = "+", whole = "", fraction, percent, unit } = match.groups ?? {};
  const plain = `${sign === "+" ? "" : "-"}${whole.replaceAll(group, "")}${fraction ? `.${fraction}` : ""}`;
  const isAlone = match[0] === text;
  const duration = durationUnits.find(({ name }) => name === unit);
  if (duration) return { plain: scale(plain, duration.microseconds / 1e6), kind: "duration", isAlone };
  if (unit) return { plain, kind: "money", currency: unit, isAlone };
  return { plain: percent ? scale(plain, 0.01) : plain, kind: "number", isAlone };
}
