type Fields = Record<string, unknown>;

const hasFields = (value: unknown): value is Fields => value instanceof Object && !Array.isArray(value);
export const isEqual = (a: unknown, b: unknown) => JSON.stringify(a) === JSON.stringify(b);

/**
 * Applies to `mine` what `theirs` has changed since `base`. Where both have changed a value, it keeps mine and names
 * its path. A list is one value, since the order of rules has a meaning.
 */
export function mergeChanges(base: unknown, mine: unknown, theirs: unknown): { merged: unknown; clashes: string[] } {
  const clashes: string[] = [];

  function mergeValue(base: unknown, mine: unknown, theirs: unknown, path: string[]): unknown {
    if (isEqual(base, theirs) || isEqual(mine, theirs)) return mine;
    if (isEqual(base, mine)) return theirs;
    if (!hasFields(mine) || !hasFields(theirs)) {
      clashes.push(path.join("."));
      return mine;
    }
    const before = hasFields(base) ? base : {};
    return Object.fromEntries(
      Object.keys({ ...mine, ...theirs }).map((field) => [
        field,
        mergeValue(before[field], mine[field], theirs[field], [...path, field]),
      ]),
    );
  }

  return { merged: mergeValue(base, mine, theirs, []), clashes };
}
