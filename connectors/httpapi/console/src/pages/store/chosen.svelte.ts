import { session } from "$lib/session.svelte";

/** The store whose work is shown. A device stays in its store, so the choice outlasts the tab. */
class Chosen {
  #remembered = $state(localStorage.getItem("store") ?? "");

  get hasChoice() {
    return session.caller?.locations?.length !== 1;
  }

  get store(): string {
    if (!this.hasChoice) return session.caller?.locations?.[0] ?? "";
    return session.hasPlace(this.#remembered) ? this.#remembered : "";
  }

  choose(store: string) {
    localStorage.setItem("store", store);
    this.#remembered = store;
  }
}

export const chosen = new Chosen();
