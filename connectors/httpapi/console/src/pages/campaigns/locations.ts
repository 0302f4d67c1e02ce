import { findPlace } from "$lib/lookups";
import { t } from "$lib/translate";

const lookupsAtOnce = 6;

/** Finds the ids that no location has. It asks for each id once, however often the form changes. */
export class LocationCheck {
  #exists = new Map<string, boolean>();

  async listUnknown(ids: string[]): Promise<string[]> {
    const distinct = [...new Set(ids)];
    const unchecked = distinct.filter((id) => !this.#exists.has(id));
    while (unchecked.length) await Promise.all(unchecked.splice(0, lookupsAtOnce).map((id) => this.#lookUp(id)));
    return distinct.filter((id) => !this.#exists.get(id));
  }

  async #lookUp(id: string) {
    this.#exists.set(id, Boolean(await findPlace(id, "stale")));
  }
}

const mostNamed = 10;

export function describeUnknown(ids: string[]): string {
  const named = ids.slice(0, mostNamed).map((id) => `“${id}”`);
  return t("{count, plural, one {Unknown location} other {# unknown locations}}: {ids}.", {
    count: ids.length,
    ids: named.join(", ") + (ids.length > mostNamed ? ", …" : ""),
  });
}
