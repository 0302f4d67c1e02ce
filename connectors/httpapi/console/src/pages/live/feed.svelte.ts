import { createParser } from "eventsource-parser";
import { sendRequest, toError, type Schemas } from "$lib/api";

/** What the page reads of allocation.decided and allocation.failed. They share these fields with a decision. */
type Allocation = Pick<Schemas["Decision"], "order" | "lines"> &
  Pick<Schemas["Decision"]["decision"], "id" | "time" | "because" | "origin"> & { type: string };

export interface Flow {
  order: string;
  location: string;
  served_by: string[];
}

export interface FeedEntry extends Flow {
  id: string;
  time: string | null;
  outcome: string;
  because: string;
}

export const keptOrders = 100;
const flushMs = 500;
const reconnectMs = 2000;

function parseEntry(text: string): FeedEntry {
  const { id, time, order, because, origin, lines, type }: Allocation = JSON.parse(text);
  const places = lines.flatMap((line) => line.parts.map((part) => part.location));
  return {
    id,
    time,
    order,
    because,
    outcome: type === "allocation.failed" ? "failed" : "decided",
    location: origin.location,
    served_by: places.filter((place, index) => places.indexOf(place) === index),
  };
}

/** The latest decisions, newest first. However fast they come, only those that are kept get parsed and drawn. */
export class Feed {
  entries = $state.raw<FeedEntry[]>([]);
  error = $state.raw<Error>();
  #pending: string[] = [];

  /** Reads the feed until the returned function is called. */
  follow(): () => void {
    const control = new AbortController();
    const timer = setInterval(() => this.#flush(), flushMs);
    void this.#stayConnected(control.signal);
    return () => {
      control.abort();
      clearInterval(timer);
    };
  }

  #flush() {
    if (!this.#pending.length) return;
    const fresh = this.#pending.splice(0).slice(-keptOrders).reverse().map(parseEntry);
    this.entries = mergeLatest([...fresh, ...this.entries], (entry) => entry.id);
  }

  async #stayConnected(signal: AbortSignal) {
    while (!signal.aborted) {
      try {
        await this.#read(signal);
      } catch (error) {
        if (!signal.aborted) this.error = toError(error);
      }
      await new Promise((resolve) => setTimeout(resolve, reconnectMs));
    }
  }

  // By fetch, because an EventSource can't send the token.
  async #read(signal: AbortSignal) {
    const { body } = await sendRequest("/v1/live?types=allocation.decided,allocation.failed", { signal });
    this.error = undefined;
    const parser = createParser({
      onEvent: ({ event, data }) => {
        if (event !== "lost") this.#pending.push(data);
      },
    });
    await body
      ?.pipeThrough(new TextDecoderStream())
      .pipeTo(new WritableStream({ write: (chunk) => parser.feed(chunk) }));
  }
}

/** Keeps the first item of each key, up to the number that the page shows. */
export function mergeLatest<T>(items: T[], key: (item: T) => string): T[] {
  const keys = items.map(key);
  return items.filter((item, index) => keys.indexOf(key(item)) === index).slice(0, keptOrders);
}
