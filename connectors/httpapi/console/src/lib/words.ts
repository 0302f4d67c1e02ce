import { capitalise } from "./format";
import { findTranslation } from "./translate";

export type Tone = "neutral" | "info" | "good" | "warn" | "bad";

const names = new Map(
  Object.entries({
    own_online: "Own web shop",
    social: "Social media",
    web: "Online",
    sku: "Item",
    location: "Location",
    epcis: "EPCIS",
    wechat_openid: "WeChat",
    sms: "SMS",
    discrepancy: "Stock discrepancy",
    out_of_stock: "Sold out",
    below_safety: "Running low",
    return_late: "Returned late",
    return_unclear: "Unclear return on a receipt",
    returns_not_taken: "Location does not accept returns",
    unsold_exit: "Unsold goods left the store",
    delivery_mismatch: "Delivery mismatch",
    pos_offline: "POS offline",
    count_incomplete: "Incomplete count",
    shared_gtin: "Shared GTIN",
    shared_gln: "Shared GLN",
    mixed_currencies: "Mixed currencies",
    survey_beacon_unknown: "Unknown beacon in a survey",
    survey_signal_invalid: "Invalid signal in a survey",
    price_diverges: "Prices differ",
    execution: "Execution score",
    price_up: "Raise the price",
    price_down: "Lower the price",
    add: "Add to assortment",
    deepen: "Stock more",
    remove: "Remove from assortment",
    re_engage: "Re-engage",
    whats_on: "What’s on",
    tell_guide: "Notify a store associate",
    nothing: "Do nothing",
    cool_down: "Bought recently, or in another size",
    frequency_cap: "Frequency cap reached",
    open_case: "Has an open case",
    robot: "With the bot",
    "sale.completed": "Bought in a store",
    "order.placed": "Placed an order",
    "visit.started": "Entered a store",
    "visit.ended": "Visited a store",
    "zone.left": "Spent time in a zone",
    qr_scan: "QR code scanned",
    "product.viewed": "Viewed an item",
    "cart.added": "Added to the cart",
    "staff.assisted": "Assisted by a store associate",
    "service.contacted": "Contacted service",
    "ad.shown": "Saw an advertisement",
    reservation_ttl: "Reservation TTL",
    fulfiller: "Fulfilled by",
    cohort: "Acquisition month",
    previous: "Previous period",
    year: "Previous year",
    local_days: "Local days",
    place: "Location",
    places: "Locations",
    wrong_place: "Wrong location",
    guide: "Store associate",
    personal_guide: "Personal store associate",
    till: "POS",
    credit: "Attribution",
    credits: "Attribution",
    worth: "Customer value",
    trade: "Sales overview",
    bar: "Threshold",
    told: "Already offered",
    unfit: "No suitable item",
    weaker: "Lower priority",
    passed_over: "Best, but another was explored",
    nobody: "No recipient",
    not_worth_it: "Priority too low",
    held: "On hold",
    accepted_rest: "Cooldown after accepting",
    declined_rest: "Cooldown after declining",
    pace_window: "Sales rate window",
    robot_kinds: "Contact types for the bot",
    "guided-sales": "Agent-assisted sales",
  }),
);

/**
 * Puts a code of the API into words. One that needs no other name is only spelled out. A catalogue has codes under
 * keys of their own, since the state `open` and the button “Open” are one word only in English.
 */
export function nameCode(code: string): string {
  const english = names.get(code) ?? capitalise(code.replace(/[_.-]/g, " "));
  return findTranslation(`code:${code}`) ?? findTranslation(english) ?? english;
}

const tones: [Tone, string[]][] = [
  [
    "good",
    [
      "allocated",
      "decided",
      "shipped",
      "collected",
      "ready",
      "answered",
      "accepted",
      "resolved",
      "available",
      "done",
      "leader",
      "reading",
      "loyal",
    ],
  ],
  ["info", ["reserved", "acknowledged", "assigned", "robot", "deciding", "picking", "purchased"]],
  [
    "warn",
    ["backordered", "open", "waiting", "misplaced", "surplus", "candidate", "joining", "draining", "partly_failed"],
  ],
  ["bad", ["failed", "unresolved", "missing", "abandoned", "damaged", "stopped", "pickup_expired"]],
];

export function chooseTone(code: string): Tone {
  return tones.find(([, codes]) => codes.includes(code))?.[0] ?? "neutral";
}

export const salesChannels = ["own_online", "own_store", "franchise_store", "marketplace", "social"] as const;

export const identifierTypes = [
  "loyalty",
  "phone",
  "email",
  "account",
  "wechat_openid",
  "weibo",
  "device",
  "cookie",
  "payment_token",
];
