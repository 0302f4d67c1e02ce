import { linkTo, parseAddress, type Query } from "./address";

/** The node refuses a day that is none, and says so. */
function findMidnight(day: string | undefined, daysLater: number): string | undefined {
  const start = new Date(`${day}T00:00`);
  const midnight = new Date(start.getFullYear(), start.getMonth(), start.getDate() + daysLater);
  return Number.isNaN(midnight.getTime()) ? day : midnight.toISOString();
}

/** The address of the present view. */
class Route {
  hash = $state(location.hash);
  #parts = $derived(parseAddress(this.hash));
  section = $derived(this.#parts.section);
  id = $derived(this.#parts.id);
  query = $derived(this.#parts.query);

  /** Links to this view with other parameters, and to its first page unless they name another. */
  linkWith(changes: Query): string {
    return linkTo(this.section, this.id, { ...this.query, after: undefined, ...changes });
  }

  open(link: string) {
    location.hash = link;
    this.hash = location.hash;
  }

  /** Reads a parameter as a filter of a list. The node refuses values that it does not know. */
  filter<T extends string = never>(name: string): T[] {
    return this.query[name] ? [this.query[name] as T] : [];
  }

  /** The parameters `from` and `to`, which are days in the browser's zone, as the bounds of a list. */
  get period() {
    return { from: findMidnight(this.query.from, 0), until: findMidnight(this.query.to, 1) };
  }

  get paging() {
    return { prefix: this.query.prefix, after: this.query.after, limit: 25 };
  }
}

export const route = new Route();
