import { SvelteMap, type SvelteSet } from "svelte/reactivity";
import { ApiError, get, post, toError } from "$lib/api";
import { formatSentence } from "$lib/format";
import { hasStatus } from "$lib/request";
import { session } from "$lib/session.svelte";
import { t } from "$lib/translate";
import { isRefusal } from "$lib/write";
import { type Action, cancelOrder, intervene, isRetry, type Wish } from "./interventions";
import type { ListedOrder } from "./risks";
import { hasOpenUnits } from "./serving";

export type BulkAction = Action | "cancel";

export function listBulkActions(): BulkAction[] {
  const actions: BulkAction[] = [];
  if (session.allows("/v1/orders/{order}/interventions", "post")) actions.push("move", "source", "hold", "release");
  if (session.allowsEvent("order.cancelled")) actions.push("cancel");
  return actions;
}

const finalStates = ["shipped", "returned", "cancelled"];

/** A location that only serves an order may not decide about it. */
export const isSelectable = (order: ListedOrder) =>
  session.hasPlace(order.location) && order.states.some((state) => !finalStates.includes(state));

/** Throws the reason why an action can't be applied. Sent all the same, the action would leave a dead letter. */
async function checkAction(order: string, wish: Wish | "cancel") {
  if (wish === "cancel") {
    const found = await get("/v1/orders/{order}", { order, explained: false });
    if (!hasOpenUnits(found)) throw new Error(t("All its units are shipped or cancelled already."));
  } else if (session.allows("/v1/orders/{order}/previews", "post")) {
    await post("/v1/orders/{order}/previews", { params: { order }, body: wish }).catch((error) => {
      if (!hasStatus(error, 422)) throw error; // a very large order has no preview
    });
  }
}

export interface Result {
  outcome: "done" | "failed" | "unknown";
  text: string;
}

/**
 * Applies one action to the selected orders, and takes those that succeed out of the selection. It does one order at
 * a time, so that scarce stock goes to the order that was selected first.
 */
export class BulkRun {
  readonly orders: string[];
  /** By order number. */
  readonly results = new SvelteMap<string, Result>();
  state = $state<"idle" | "running" | "stopping">("idle");
  #selected: SvelteSet<string>;

  constructor(selected: SvelteSet<string>) {
    this.#selected = selected;
    this.orders = [...selected];
  }

  get remaining(): string[] {
    return this.orders.filter((order) => this.results.get(order)?.outcome !== "done");
  }

  /** Tries the remaining orders. It stops if the node does not answer, since each order would wait for a timeout. */
  async applyToRemaining(wish: Wish | "cancel", reason: string) {
    this.state = "running";
    for (const order of this.remaining) {
      if (this.state !== "running") break;
      try {
        // The check of a retry would be refused because of the first attempt's own effect.
        if (!isRetry(order, wish)) await checkAction(order, wish);
        const text = await (wish === "cancel" ? cancelOrder(order) : intervene(order, wish, reason));
        this.results.set(order, { outcome: "done", text });
        this.#selected.delete(order);
      } catch (error) {
        const text = formatSentence(toError(error).message);
        this.results.set(order, { outcome: isRetry(order, wish) ? "unknown" : "failed", text });
        if (error instanceof ApiError && !isRefusal(error)) break;
      }
    }
    this.state = "idle";
  }

  /** The order that is under way is awaited, so that its result is shown. */
  stop() {
    if (this.state === "running") this.state = "stopping";
  }
}
