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
    about: t("The place that you name gets the units that have not left, if it can serve them all."),
  },
  source: {
    button: t("Source again"),
    submit: t("Source the order again"),
    about: t("A place is sought for the units that have none. If all have one, the best other place is sought."),
  },
  hold: {
    button: t("Hold"),
    submit: t("Hold the order"),
    about: t("Its places are told to stop. It keeps its goods, and has no deadlines until it is released."),
  },
  release: {
    button: t("Release"),
    submit: t("Release the order"),
    about: t("Its places go on with their work, and their deadlines count anew."),
  },
};

/** It names the order, since the next one may be open before the sentence goes away. */
function describeResult(action: Action, order: Order): string {
  if (action === "hold") return t("Order {order} is on hold.", { order: order.order });
  if (action === "release") return t("Order {order} is released.", { order: order.order });
  const { places, decisions } = describeServing(order);
  if (!decisions)
    return t("Order {order} is now served from {places}.", { order: order.order, places: places.join(", ") });
  return t("Order {order} is now served from {places}, for {cost}.", {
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
