import { formatTime } from "$lib/format";
import { t } from "$lib/translate";
import { nameCode } from "$lib/words";
import { formatPlaces, nameItem, type Alert } from "./work";

function describeCustomer({ customer, kind, sku }: Alert): string {
  if (!customer) return t("A customer was here, and has left.");
  if (!sku) return t("A customer needs your attention.");
  const item = nameItem(sku);
  switch (kind) {
    case "tell_guide":
      return t("A customer who viewed {item} has entered the store.", { item });
    case "ship_or_hold":
      return t("A customer has asked for {item}. Offer to ship it, or to reserve it at another store.", { item });
    case "show_new":
      return t("A regular customer has come in. Show them {item}.", { item });
    case "service_recovery":
      return t("A customer has an open case about {item}. Resolve the case first.", { item });
    default:
      return t("A customer needs your attention about {item}: {action}.", { item, action: nameCode(kind) });
  }
}

/** An alert that has waited for late sales must not send an associate after the customer who is at the door now. */
function describeEarlierExit(item: string, time: string): string {
  return item
    ? t("{item} passed the exit unsold earlier, at {time}.", { item, time })
    : t("Unsold goods passed the exit earlier, at {time}.", { time });
}

function describeGoods({ kind, sku, document: order = "", zone = "", home = "", passed }: Alert): string {
  const item = sku ? nameItem(sku) : "";
  switch (kind) {
    case "unsold_exit":
      if (passed) return describeEarlierExit(item, formatTime(passed));
      return item ? t("{item} has passed the exit unsold.", { item }) : t("Unsold goods have passed the exit.");
    case "accept_overdue":
      return t("Nobody has started to pick order {order}.", { order });
    case "ready_overdue":
      return t("Order {order} should be ready by now.", { order });
    case "ship_overdue":
      return t("Order {order} should have been shipped by now.", { order });
    case "collect_overdue":
      return t("Order {order} has not been collected in time.", { order });
    case "out_of_stock":
      return t("{item} is sold out here.", { item });
    case "below_safety":
    case "replenish":
      return t("{item} is running low.", { item });
    case "misplaced":
      return t("{item} is in {zone}, but belongs in {home}.", { item, zone, home });
    case "discrepancy":
      return t("The stock of {item} differs from system inventory.", { item });
    case "delivery_mismatch":
      return t("A delivery differs from its document.");
    case "pos_offline":
      return t("No sales are arriving from the POS, so theft alerts are on hold. Check its connection.");
    case "count_incomplete":
      return zone
        ? t("A count has not covered {zone}. Count again.", { zone })
        : t("A count is incomplete. Count again.");
    case "slow_seller":
      return t("{item} is selling slowly.", { item });
    case "return_late":
      return t("{item} was returned after its return period.", { item });
    case "execution":
      return t("The store’s execution score is below the threshold.");
    default:
      return item ? t("{kind}: {item}", { kind: nameCode(kind), item }) : nameCode(kind);
  }
}

/** What has happened, from the alert's fields. It never shows an id that the cluster has made up. */
export const describeAlert = (alert: Alert) =>
  alert.about === "customer" ? describeCustomer(alert) : describeGoods(alert);

/** Where the alert's item is to be had, if that matters. */
export function describeSupply({ in_stock, elsewhere }: Alert): string {
  if (in_stock) return t("In stock here");
  return elsewhere?.length ? t("Not here, but at {places}", { places: formatPlaces(elsewhere) }) : "";
}
