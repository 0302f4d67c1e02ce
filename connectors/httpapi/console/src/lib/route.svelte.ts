import { linkTo, parseAddress, type Query } from "./address";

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

  get paging() {
    return { prefix: this.query.prefix, after: this.query.after, limit: 25 };
  }
}

export const route = new Route();
