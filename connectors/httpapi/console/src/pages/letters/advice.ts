// Only the rows about dead letters are imported: see vite.config.ts.
import reference from "../../../../../../docs/reference/codes.md?raw";
import { formatSentence } from "$lib/format";
import { t } from "$lib/translate";

/** Reads a code's cause and remedy from the tables of the documentation, so that they are written only once. */
export function explainCode(code: string): { cause: string; remedy: string } {
  const row = reference.split("\n").find((line) => line.startsWith(`| \`${code}\` |`)) ?? "";
  const [, , cause, remedy] = row
    .replace(/`([^`]*)`/g, "“$1”")
    .split("|")
    .map((cell) => formatSentence(cell.trim()));
  return {
    cause: cause || t("A processing stage rejected the event."),
    remedy:
      remedy ||
      t("If the event is wrong, send a corrected event. Otherwise fix the cause and redrive the dead letter."),
  };
}
