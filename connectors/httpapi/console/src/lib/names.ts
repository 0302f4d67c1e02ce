import { SvelteMap } from "svelte/reactivity";
import { noteProducts } from "./products";

/** What the answers so far have called their locations and staff, by id. So no page has to pass names on. */
const locations = new SvelteMap<string, string>();
const staff = new SvelteMap<string, string>();

interface Named {
  products?: Parameters<typeof noteProducts>[0];
  location_names?: Record<string, string>;
  staff_names?: Record<string, string>;
}

/** Takes the names from any answer of the API. */
export function noteNames(answer?: Named | null) {
  noteProducts(answer?.products);
  for (const [id, name] of Object.entries(answer?.location_names ?? {})) locations.set(id, name);
  for (const [id, name] of Object.entries(answer?.staff_names ?? {})) staff.set(id, name);
}

/** The location's name, or its id if it has none. */
export const nameLocation = (id: string) => locations.get(id) ?? id;

/** The employee's name, or their id if they have none or the token may not see it. */
export const nameStaff = (id: string) => staff.get(id) ?? id;

/** Names one of several choices. Names need not be unique, so a name that another choice has too gets its id. */
export function nameChoice(id: string, choices: string[], name: (id: string) => string): string {
  return choices.some((other) => other !== id && name(other) === name(id)) ? `${name(id)} (${id})` : name(id);
}
