import type { Schemas } from "$lib/api";
import { formatDuration } from "$lib/format";
import { t } from "$lib/translate";
import { nameCode } from "$lib/words";

export type PolicyVersion = Schemas["Policy"]["current"];
/** A version or a draft. Its settings are in the field which has the policy's name. */
export type PolicyDocument = { name: string };

export const policyPurposes = new Map([
  ["allocation", t("Which place serves an order, and what that costs.")],
  ["deadlines", t("How long a place may take over an order.")],
  ["stock", t("Shelves, gates and proposals.")],
  ["worklists", t("How much a place is asked to do in a day.")],
  ["identity", t("When two identifiers are one person.")],
  ["value", t("What a customer is worth, and the tiers.")],
  ["actions", t("What to do next for a customer.")],
  ["segments", t("Which groups of customers there are.")],
  ["traits", t("Which coarse traits a customer may have.")],
  ["service", t("Which agent gets a contact.")],
  ["credit", t("How a sale is divided among those who helped.")],
  ["coupons", t("How coupons are granted and redeemed.")],
  ["scores", t("How places are rated.")],
  ["reports", t("Whether sales are summed for reports.")],
]);

interface Setting {
  group: string;
  name: string;
  text: string;
  /** Unlike the text, it is not rounded. */
  exact: string;
}

function formatSetting(field: string, value: unknown): string {
  if (typeof value === "boolean") return value ? t("Yes") : t("No");
  if (typeof value === "number" && value && field.endsWith("_us")) return formatDuration(value);
  return [value].flat().join(", ");
}

function flattenSettings(part: object, path: string[]): Setting[] {
  return Object.entries(part).flatMap(([field, value]: [string, unknown]) => {
    const name = Array.isArray(part) ? String(Number(field) + 1) : nameCode(field.replace(/_us$/, ""));
    const isNested = value instanceof Object && (!Array.isArray(value) || value[0] instanceof Object);
    return isNested
      ? flattenSettings(value, [...path, name])
      : [{ group: path.join(" › "), name, text: formatSetting(field, value), exact: JSON.stringify(value) }];
  });
}

export function listSettings(document: PolicyDocument): Setting[] {
  const content = (document as Record<string, unknown>)[document.name];
  return content instanceof Object ? flattenSettings(content, []).filter((setting) => setting.text) : [];
}

export function compareVersions(older: PolicyDocument, newer: PolicyDocument) {
  const index = (document: PolicyDocument) =>
    new Map(listSettings(document).map((each) => [each.group ? `${each.group} › ${each.name}` : each.name, each]));
  const [olderSettings, newerSettings] = [index(older), index(newer)];
  return [...new Set([...olderSettings.keys(), ...newerSettings.keys()])].flatMap((name) => {
    const [before, after] = [olderSettings.get(name), newerSettings.get(name)];
    if (before?.exact === after?.exact) return [];
    const shown = before?.text === after?.text ? "exact" : "text";
    return [{ name, before: before?.[shown], after: after?.[shown] }];
  });
}

export function describeVersion({ version, author, comment }: PolicyVersion): string {
  if (author && comment) return t("{author}: {comment}", { author, comment });
  return author || comment || (version ? t("No comment") : t("The built-in default"));
}
