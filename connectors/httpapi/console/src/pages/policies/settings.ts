import type { Schemas } from "$lib/api";
import { formatDuration } from "$lib/format";
import { nameCode } from "$lib/words";

export type PolicyVersion = Schemas["Policy"]["current"];

export const policyPurposes = new Map([
  ["allocation", "Which place serves an order, and what that costs."],
  ["deadlines", "How long a place may take over an order."],
  ["stock", "Shelves, gates and proposals."],
  ["worklists", "How much a place is asked to do in a day."],
  ["identity", "When two identifiers are one person."],
  ["value", "What a customer is worth, and the tiers."],
  ["actions", "What to do next for a customer."],
  ["segments", "Which groups of customers there are."],
  ["traits", "Which coarse traits a customer may have."],
  ["service", "Which agent gets a contact."],
  ["credit", "How a sale is divided among those who helped."],
  ["coupons", "How coupons are granted and redeemed."],
  ["scores", "How places are rated."],
  ["reports", "Whether sales are summed for reports."],
]);

interface Setting {
  group: string;
  name: string;
  text: string;
}

function formatSetting(field: string, value: unknown): string {
  if (typeof value === "boolean") return value ? "Yes" : "No";
  if (typeof value === "number" && value && field.endsWith("_us")) return formatDuration(value);
  return [value].flat().join(", ");
}

function flattenSettings(part: object, path: string[]): Setting[] {
  return Object.entries(part).flatMap(([field, value]: [string, unknown]) => {
    const name = Array.isArray(part) ? String(Number(field) + 1) : nameCode(field.replace(/_us$/, ""));
    const isNested = value instanceof Object && (!Array.isArray(value) || value[0] instanceof Object);
    return isNested
      ? flattenSettings(value, [...path, name])
      : [{ group: path.join(" › "), name, text: formatSetting(field, value) }];
  });
}

/** Lists what a version sets. That is in the field which has the policy's name. */
export function listSettings(version: PolicyVersion): Setting[] {
  const content = version[version.name as keyof PolicyVersion];
  return content instanceof Object ? flattenSettings(content, []).filter((setting) => setting.text) : [];
}

export function compareVersions(older: PolicyVersion, newer: PolicyVersion) {
  const index = (version: PolicyVersion) =>
    new Map(listSettings(version).map(({ group, name, text }) => [group ? `${group} › ${name}` : name, text]));
  const [before, after] = [index(older), index(newer)];
  return [...new Set([...before.keys(), ...after.keys()])]
    .map((name) => ({ name, before: before.get(name), after: after.get(name) }))
    .filter((change) => change.before !== change.after);
}
