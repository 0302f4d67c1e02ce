import { post, type Body } from "$lib/api";
import { formatMoney } from "$lib/format";
import { nameLocation } from "$lib/names";
import { session } from "$lib/session.svelte";
import { t } from "$lib/translate";
import { explainOutcome, findRetryKey, isApplied, writeOnce } from "$lib/write";
import { describeServing, findCostCurrency, type Order, sumCost } from "./serving";

export type Action = "move" | "source" | "hold" | "release";
export type Wish = Pick<Body<"/v1/orders/{order}/interventions">, "to" | "from"> & { action: Action };

export const actionTexts: Record<Action, { button: string; submit: string; about: string }> = {
  move: {
    button: t("Move"),
    submit: t("Move the order"),
    about: t("Reassigns the unshipped units to the location that you choose, if it can fulfil them all."),
  },
  source: {
    button: t("Re-source"),
    submit: t("Re-source the order"),
    about: t(
      "Finds a location for the unallocated units. If all units are allocated, finds the best alternative location.",
    ),
  },
  hold: {
    button: t("Hold"),
    submit: t("Hold the order"),
    about: t(
      "Tells the fulfilment locations to stop. The order keeps its reservations, and has no deadlines until it is released.",
    ),
  },
  release: {
    button: t("Release"),
    submit: t("Release the order"),
    about: t("The fulfilment locations resume work on the order, and their deadlines restart."),
  },
};

/** It names the order, since the next one may be open before the sentence goes away. */
function describeResult(action: Action, order: Order): string {
  if (action === "hold") return t("Order {order} is on hold.", { order: order.order });
  if (action === "release") return t("Order {order} is released.", { order: order.order });
  const { places, decisions } = describeServing(order);
  if (!decisions)
    return t("Order {order} is now allocated to {places}.", {
      order: order.order,
      places: places.map(nameLocation).join(", "),
    });
  return t("Order {order} is now allocated to {places}, at a cost of {cost}.", {
    order: order.order,
    places: places.map(nameLocation).join(", "),
    cost: formatMoney(sumCost(decisions), findCostCurrency(order)),
  });
}

/** Each order has its own idempotency key, so that a retry is safe even after actions on other orders. */
const nameSubject = (order: string) => `order/${order}`;

/** Whether the same action was sent before, and may have been applied. */
export const isRetry = (order: string, wish: Wish | "cancel") => Boolean(findRetryKey(wish, nameSubject(order)));

/** Makes an intervention, and says what has come of it. */
export async function intervene(order: string, wish: Wish, reason: string): Promise<string> {
  const body = { ...wish, reason, author: session.caller?.name || "console" };
  // A retry with another reason must not move the order a second time.
  const send = (id: string) =>
    post("/v1/orders/{order}/interventions", { params: { order }, body: { ...body, source: "console", id } });
  return describeResult(wish.action, await writeOnce(wish, send, nameSubject(order)));
}

/** Cancels an order's unshipped units, and says what has come of it. */
export async function cancelOrder(order: string): Promise<string> {
  const send = (id: string) => post("/v1/events", { body: { type: "order.cancelled", order, source: "console", id } });
  const outcome = await writeOnce("cancel", send, nameSubject(order));
  if (!isApplied(outcome)) throw new Error(explainOutcome(outcome));
  return t("Order {order} is cancelled.", { order });
}
