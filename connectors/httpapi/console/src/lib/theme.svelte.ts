import { MediaQuery } from "svelte/reactivity";

class Theme {
  #system = new MediaQuery("prefers-color-scheme: dark");
  #chosen = $state(localStorage.getItem("theme"));
  name = $derived(this.#chosen ?? (this.#system.current ? "dark" : "light"));

  toggle = () => {
    this.#chosen = this.name === "dark" ? "light" : "dark";
    localStorage.setItem("theme", this.#chosen);
  };
}

export const theme = new Theme();
