import { ApiError } from "$lib/api";
import { t } from "$lib/translate";
import { nameCode } from "$lib/words";
import { mergeChanges } from "../policies/merge";

/** Where named entries are kept, such as the segments of a policy. */
export interface Store<T> {
  nameOf: (entry: T) => string;
  /** Reads an entry as it is now. `write` replaces that, or without an argument removes it. */
  open: (name: string) => Promise<{ stored?: T; write: (entry?: T) => Promise<void> }>;
}

const isEqual = (a: unknown, b: unknown) => JSON.stringify(a) === JSON.stringify(b);
const isOutcomeUnknown = (error: unknown) => error instanceof ApiError && (error.status === 0 || error.status >= 500);

/** An entry in a form. Saving changes only the fields that were edited, and warns before it undoes a colleague's work. */
export class Edit<T extends object> {
  draft: T;
  readonly isNew: boolean;
  #store: Store<T>;
  #start: T;
  /** The stored entry that the person knows of, from the form or from a warning. */
  #known?: T;
  /** A write that may have been applied. Reading first would take its result for a colleague's. */
  #unanswered?: { draft: T; send: () => Promise<void> };

  /** An entry without a name is a new one. */
  constructor(store: Store<T>, start: T) {
    this.#store = store;
    this.#start = this.#known = start;
    this.isNew = !store.nameOf(start);
    this.draft = $state(structuredClone(start));
  }

  get name(): string {
    return this.#store.nameOf(this.draft);
  }

  async save() {
    const draft = $state.snapshot(this.draft) as T;
    if (!this.#unanswered || !isEqual(this.#unanswered.draft, draft)) {
      const { stored, write } = await this.#store.open(this.name);
      const merged = this.#mergeInto(stored, draft);
      if (isEqual(merged, stored)) return;
      this.#unanswered = { draft, send: () => write(merged) };
    }
    await this.#unanswered.send().catch((error) => {
      if (!isOutcomeUnknown(error)) this.#unanswered = undefined;
      throw error;
    });
  }

  async remove() {
    const { stored, write } = await this.#store.open(this.name);
    if (!stored) return;
    this.#warnIfUnknown(stored, t("Somebody has changed this meanwhile. To remove it all the same, confirm again."));
    await write();
  }

  #mergeInto(stored: T | undefined, draft: T): T {
    if (this.isNew) {
      if (stored) throw new Error(t("“{name}” exists already. Choose another name.", { name: this.name }));
      return draft;
    }
    if (!stored) {
      this.#warnIfUnknown(stored, t("This was removed meanwhile. Save again to bring it back."));
      return draft;
    }
    const { merged, clashes } = mergeChanges(this.#start, draft, stored);
    if (clashes.length) {
      const changes = clashes.map((field) => `${nameCode(field)}: ${stored[field as keyof T] ?? "–"}`).join("; ");
      const warning = t("Somebody has changed this meanwhile ({changes}). Save again to replace that.", { changes });
      this.#warnIfUnknown(stored, warning);
    }
    return merged as T;
  }

  #warnIfUnknown(stored: T | undefined, warning: string) {
    if (isEqual(stored, this.#known)) return;
    this.#known = stored;
    throw new Error(warning);
  }
}
