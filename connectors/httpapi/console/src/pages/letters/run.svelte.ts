import { post, toError, type Schemas } from "$lib/api";
import { sumBy } from "$lib/format";

type Count = Schemas["RedriveCount"] | Schemas["DismissCount"];
export type LetterAction = "redrive" | "dismiss";

/** Redrives or dismisses all dead letters of one reason. The node does a page at a time, and says where to go on. */
export class LetterRun {
  state = $state<"ready" | "running" | "stopping" | "stopped" | "ended">("ready");
  counts = $state<Count[]>([]);
  total = $state(0);
  /** False if the run has only the oldest letters. */
  isComplete = $state(true);
  error = $state.raw<Error>();
  tried = $derived(sumBy(this.counts, ({ count }) => count));
  #action: LetterAction;
  #code: string;
  #after?: string;

  constructor(action: LetterAction, code: string) {
    this.#action = action;
    this.#code = code;
  }

  count(...outcomes: Count["outcome"][]): number {
    return sumBy(this.counts, ({ outcome, count }) => (outcomes.includes(outcome) ? count : 0));
  }

  /** Begins, or goes on where it has stopped. Asking for a page again tries no letter twice. */
  async resume() {
    this.state = "running";
    this.error = undefined;
    try {
      do await this.#requestPage();
      while (this.#after && this.state === "running");
      this.state = this.#after ? "stopped" : "ended";
    } catch (error) {
      this.error = toError(error);
      this.state = "stopped";
    }
  }

  /** The page that is under way is awaited, so that the account lacks nothing. */
  stop() {
    if (this.state === "running") this.state = "stopping";
  }

  async #requestPage() {
    const page = await post(`/v1/dead-letters/${this.#action}`, { body: { code: this.#code, after: this.#after } });
    for (const added of page.outcomes ?? []) {
      const known = this.counts.find(({ outcome, code }) => outcome === added.outcome && code === added.code);
      if (known) known.count += added.count;
      else this.counts.push(added);
    }
    this.total = page.total;
    this.isComplete = page.complete;
    this.#after = page.next;
  }
}
