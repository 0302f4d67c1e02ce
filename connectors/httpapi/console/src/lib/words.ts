import { capitalise } from "./format";
import { findTranslation } from "./translate";

export type Tone = "neutral" | "info" | "good" | "warn" | "bad";

const names = new Map(
  Object.entries({
    own_online: "Own web shop",
    social: "Social media",
    web: "Online",
    sku: "Item",
    location: "Place",
    epcis: "EPCIS",
    wechat_openid: "WeChat",
    sms: "SMS",
    discrepancy: "Stock differs from the book",
    out_of_stock: "Sold out",
    below_safety: "Running low",
    return_late: "Returned late",
    returns_not_taken: "Returned where none are taken",
    unsold_exit: "Unsold goods left the store",
    delivery_mismatch: "Delivery differs",
    price_diverges: "Prices differ",
    execution: "Execution score",
    price_up: "Raise the price",
    price_down: "Lower the price",
    add: "Add to the range",
    deepen: "Stock more",
    remove: "Take out of the range",
    re_engage: "Re-engage",
    whats_on: "What’s on",
    tell_guide: "Tell a guide",
    nothing: "Do nothing",
    cool_down: "Bought recently, or in another size",
    frequency_cap: "Contacted often enough",
    open_case: "Has an open case",
    robot: "With the robot",
    "sale.completed": "Bought at a till",
    "order.placed": "Placed an order",
    "visit.started": "Entered a store",
    "visit.ended": "Visited a store",
    "zone.left": "Spent time in a zone",
    qr_scan: "QR code scanned",
    "product.viewed": "Looked at an item",
    "cart.added": "Added to the cart",
    "staff.assisted": "Was helped by a guide",
    "service.contacted": "Contacted service",
    "ad.shown": "Saw an advertisement",
    reservation_ttl: "Reservations last",
    fulfiller: "Served by",
    cohort: "Month won",
    previous: "The period before",
    year: "A year before",
    local_days: "Local days",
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
