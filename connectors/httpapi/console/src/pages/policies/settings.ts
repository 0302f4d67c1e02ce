import type { Schemas } from "$lib/api";
import { formatDuration } from "$lib/format";
import { t } from "$lib/translate";
import { nameCode } from "$lib/words";

export type PolicyVersion = Schemas["Policy"]["current"];
/** A version or a draft. Its settings are in the field which has the policy's name. */
export type PolicyDocument = { name: string };

export const policyPurposes = new Map([
  ["allocation", t("Which location fulfils an order, and at what cost.")],
  ["deadlines", t("How long a location has to process an order.")],
  ["stock", t("Shelves, gates and proposals.")],
  ["worklists", t("Daily task and spending limits for each location.")],
  ["outputs", t("Which optional state topics are written to Kafka.")],
  ["identity", t("When two identifiers belong to the same customer.")],
  ["value", t("Customer value and tiers.")],
  ["actions", t("The next best action for a customer.")],
  ["segments", t("Customer segment definitions.")],
  ["traits", t("Which customer traits may be stored, and their permitted values.")],
  ["service", t("Which agent gets a contact.")],
  ["credit", t("How a sale is attributed to the staff and media that contributed.")],
  ["coupons", t("How coupons are granted and redeemed.")],
  ["scores", t("How locations are rated.")],
  ["reports", t("Whether sales are aggregated for reports.")],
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
