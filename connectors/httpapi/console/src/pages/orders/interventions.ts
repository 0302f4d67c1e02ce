import { post, type Body } from "$lib/api";
import { formatMoney } from "$lib/format";
import { session } from "$lib/session.svelte";
import { t } from "$lib/translate";
import { writeOnce } from "$lib/write";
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
    return t("Order {order} is now allocated to {places}.", { order: order.order, places: places.join(", ") });
  return t("Order {order} is now allocated to {places}, at a cost of {cost}.", {
    order: order.order,
    places: places.join(", "),
    cost: formatMoney(sumCost(decisions), findCostCurrency(order)),
  });
}

/** Makes an intervention, and says what has come of it. */
export async function intervene(order: string, wish: Wish, reason: string): Promise<string> {
  const body = { ...wish, reason, author: session.caller?.name || "console" };
  // A retry with another reason must not move the order a second time.
  const after = await writeOnce({ order, ...wish }, (id) =>
    post("/v1/orders/{order}/interventions", { params: { order }, body: { ...body, source: "console", id } }),
  );
  return describeResult(wish.action, after);
}
