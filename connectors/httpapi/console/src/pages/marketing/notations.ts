import type { HTMLInputAttributes } from "svelte/elements";

/** How a value of the API is written in a field. */
export interface Notation<T> {
  attributes?: HTMLInputAttributes;
  format(value: T): string;
  parse(text: string): T;
}

export const names: Notation<string[]> = {
  format: (list) => list.join(", "),
  parse: (text) =>
    text
      .split(/[,，、]/)
      .map((name) => name.trim())
      .filter(Boolean),
};

const hourUs = 3600e6;

export const hours: Notation<number> = {
  attributes: { type: "number", min: 0, step: "any" },
  format: (microseconds) => (microseconds ? String(microseconds / hourUs) : ""),
  parse: (text) => Math.round(Number(text) * hourUs),
};

/** The API's shares have six decimals. */
export const percent: Notation<string> = {
  attributes: { type: "number", min: 0, max: 100, step: "any", required: true },
  format: (share) => String(Math.round(Number(share) * 1e6) / 1e4),
  parse: (text) => (Number(text) / 100).toFixed(6),
};

export const localTime: Notation<string | null> = {
  attributes: { type: "datetime-local", max: "2200-01-01T00:00" },
  format(time) {
    if (!time) return "";
    const date = new Date(time);
    return new Date(date.getTime() - date.getTimezoneOffset() * 60_000).toISOString().slice(0, 16);
  },
  parse: (text) => (text ? new Date(text).toISOString() : null),
};
