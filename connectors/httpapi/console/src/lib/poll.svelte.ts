import { ApiError, toError } from "./api";
import { session } from "./session.svelte";

interface Options {
  /** The pause between two reads; 0 reads once. */
  everyMs?: number;
  /** The answer can name customers. While that is audited, only a person's wish reads it again. */
  personal?: boolean | (() => boolean);
  /** The answer may be shown only while the node confirms it, so any error takes it off the screen. */
  lapses?: boolean;
  /** The answer to the former question stays until the next has come, so that the page keeps its height and the focus. */
  lingers?: boolean;
}

/** Only reads that a person waits for are linearizable, because those make the node write. */
type Load<T> = (consistency: "linearizable" | "stale") => Promise<T>;

/** An answer that is kept current while its component exists and the tab is visible. */
export class Poll<T> {
  value = $state.raw<T>();
  error = $state.raw<Error>();
  #personal: Options["personal"];
  #lapses: boolean;
  #reading = false;
  #load: Load<T>;
  #everyMs: number;
  #timer?: number;
  /** The pause has ended. A tab that comes back before then reads nothing. */
  #isDue = false;
  #round = 0;
  #stopped = false;

  /** Starts over whenever state changes that `load` reads before its first await. */
  constructor(load: Load<T>, { everyMs = 5000, personal = false, lapses = false, lingers = false }: Options = {}) {
    this.#personal = personal;
    this.#lapses = lapses;
    this.#load = load;
    this.#everyMs = everyMs;
    $effect(() => {
      if (!lingers) this.value = undefined;
      this.error = undefined;
      this.#stopped = false;
      void this.refresh();
      document.addEventListener("visibilitychange", this.#repeat);
      return () => {
        this.#stopped = true;
        clearTimeout(this.#timer);
        document.removeEventListener("visibilitychange", this.#repeat);
      };
    });
  }

  get isAudited(): boolean {
    const personal = typeof this.#personal === "function" ? this.#personal() : this.#personal;
    return Boolean(personal && session.hasRole("customers") && session.caller?.audited);
  }

  refresh = () => this.#read("linearizable");

  /** Begins the pause before the next read anew. */
  postpone = () => {
    clearTimeout(this.#timer);
    this.#isDue = false;
    this.#timer = window.setTimeout(() => {
      this.#isDue = true;
      this.#repeat();
    }, this.#everyMs);
  };

  #repeat = () => {
    if (this.#everyMs && this.#isDue && !this.isAudited && !this.#reading && !document.hidden) void this.#read("stale");
  };

  async #read(consistency: Parameters<Load<T>>[0]) {
    clearTimeout(this.#timer);
    const round = ++this.#round;
    this.#reading = true;
    const [result] = await Promise.allSettled([this.#load(consistency)]);
    if (this.#stopped || round !== this.#round) return;
    this.#reading = false;
    if (result.status === "fulfilled") this.value = result.value;
    this.error = result.status === "rejected" ? toError(result.reason) : undefined;
    // What is gone, such as an erased customer, must not stay on the screen.
    const isGone = this.error instanceof ApiError && this.error.status === 404;
    if (isGone || (this.error && this.#lapses)) this.value = undefined;
    this.postpone();
  }
}
