export type Query = Record<string, string | undefined>;

/** Every view has an address of the form #/section/id?query. */
export function linkTo(section: string, id = "", query: Query = {}): string {
  const search = new URLSearchParams();
  for (const [name, value] of Object.entries(query)) if (value) search.set(name, value);
  return `#/${section}${id && `/${encodeURIComponent(id)}`}${search.size ? `?${search}` : ""}`;
}

export function parseAddress(hash: string): { section: string; id: string; query: Query } {
  const [, section = "", id = "", search] = /^#\/([^/?]*)\/?([^?]*)\??(.*)$/.exec(hash) ?? [];
  const query = Object.fromEntries(new URLSearchParams(search));
  try {
    return { section, id: decodeURIComponent(id), query };
  } catch {
    return { section, id, query }; // typed by hand, with a bare percent sign
  }
}
