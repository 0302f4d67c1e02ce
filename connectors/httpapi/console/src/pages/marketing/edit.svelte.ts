import { ApiError } from "$lib/api";
import { t } from "$lib/translate";
import { nameCode } from "$lib/words";
import { isRefusal } from "$lib/write";
import { isEqual, mergeChanges } from "../policies/merge";

/** Where named entries are kept, such as the segments of a policy. */
export interface Store<T> {
  nameOf: (entry: T) => string;
  /** Reads an entry as it is now. `write` replaces that, or without an argument removes it. */
  open: (name: string) => Promise<{ stored?: T; write: (entry?: T) => Promise<void> }>;
}

/** The node spells decimals and times in its own way, and leaves some empty values out. */
function normalise(value: unknown): unknown {
  if (!value || isEqual(value, [])) return undefined;
  if (typeof value !== "string") return value;
  if (/^\d{4}-\d\d-\d\dT/.test(value)) return Date.parse(value);
  return Number.isNaN(Number(value)) ? value : Number(value);
}

/** An entry in a form. Saving changes only the fields that were edited, and warns before it undoes a colleague's work. */
export class Edit<T extends object> {
  draft: T;
  readonly isNew: boolean;
  #store: Store<T>;
  #start: T;
  /** The stored entry that the person knows of, from the form or from a warning. */
  #known?: T;
  /** The draft of a write that may have been applied, and what was stored before it. */
  #unanswered?: { draft: T; before?: T };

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
    const { stored, write } = await this.#store.open(this.name);
    if (stored) this.#recogniseOwnWrite(stored);
    const merged = this.#mergeInto(stored, draft);
    if (isEqual(merged, stored)) return;
    await write(merged).catch((error) => {
      if (error instanceof ApiError && !isRefusal(error)) this.#unanswered = { draft, before: stored };
      throw error;
    });
  }

  /** If a write whose answer was lost has been applied, the edit goes on from that, which is no colleague's work. */
  #recogniseOwnWrite(stored: T) {
    if (!this.#unanswered || isEqual(stored, this.#unanswered.before)) return;
    const { draft } = this.#unanswered;
    // The node may fill in a field that was left alone, and add a prefix to the name.
    const edited = (Object.keys(draft) as (keyof T)[]).filter((field) => !isEqual(draft[field], this.#start[field]));
    const isName = (field: keyof T) => draft[field] === this.name && stored[field] === this.#store.nameOf(stored);
    if (!edited.every((field) => isName(field) || isEqual(normalise(draft[field]), normalise(stored[field])))) return;
    this.#start = draft;
    this.#known = stored;
    this.#unanswered = undefined;
  }

  async remove() {
    const { stored, write } = await this.#store.open(this.name);
    if (!stored) return;
    this.#warnIfUnknown(stored, t("Another user has changed this entry. To remove it anyway, confirm again."));
    await write();
  }

  #mergeInto(stored: T | undefined, draft: T): T {
    if (this.#store.nameOf(this.#start) !== this.name) {
      if (stored) throw new Error(t("“{name}” already exists. Choose another name.", { name: this.name }));
      return draft;
    }
    if (!stored) {
      this.#warnIfUnknown(stored, t("This entry was removed while you were editing. Save again to restore it."));
      return draft;
    }
    const { merged, clashes } = mergeChanges(this.#start, draft, stored);
    if (clashes.length) {
      const changes = clashes.map((field) => `${nameCode(field)}: ${stored[field as keyof T] ?? "–"}`).join("; ");
      const warning = t("Another user has changed this entry ({changes}). Save again to overwrite their changes.", {
        changes,
      });
      this.#warnIfUnknown(stored, warning);
    }
    return merged as T;
  }

  #warnIfUnknown(stored: T | undefined, warning: string) {
    if (isEqual(stored, this.#known)) return;
    this.#known = stored;
    throw new ApiError(409, warning);
  }
}
