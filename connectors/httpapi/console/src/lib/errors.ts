// Errors for store staff, who can't act on the node's details. See "Errors on store pages" in docs/internals/console.md.
import { t } from "./translate";

/** Says whether errors get the words below. The session sets it, because only the session knows the reader. */
export const errorWording = { isPlain: () => false };

/** Each sentence, with the codes of the API and of dead letters that it explains. */
const explanations: [sentence: string, codes: string[]][] = [
  [t("Your sign-in has expired. Sign in again."), ["token_missing"]],
  [t("Your role does not allow this."), ["role_missing", "brand_forbidden"]],
  [t("This belongs to another store."), ["location_forbidden"]],
  [t("The console was opened at an address that is not allowed."), ["origin_foreign"]],
  [t("The system is busy. Try again in a moment."), ["overloaded", "too_many_parked"]],
  [t("The system is not available now. Try again in a moment."), ["unavailable", "audit_failed"]],
  [t("The response took too long. Try again."), ["timeout"]],
  [t("It is not known whether this was saved. Try again: it is not saved twice."), ["outcome_unknown"]],
  [t("Lists and searches are switched off on this node."), ["index_off"]],
  [t("This is available only once the system’s upgrade is complete."), ["feature_level_needed"]],
  [t("The system’s clocks disagree. Tell your administrator."), ["clock_ahead", "clock_behind"]],
  [t("Nothing matches what you asked for."), ["not_found"]],

  [
    t("An entry is missing or invalid. Check what you entered."),
    ["bad_parameter", "missing_field", "lines_missing", "identifier_invalid", "identifiers_missing"],
  ],
  [
    t("An entry is too long, or has characters that are not allowed."),
    ["string_invalid", "string_too_long", "invalid_utf8", "key_invalid", "too_large"],
  ],
  [t("The quantity is invalid or too large."), ["quantity_invalid", "quantity_absurd", "amount_absurd"]],
  [t("The quantity has other decimals than this item is sold with."), ["decimals_mismatch"]],
  [t("The date is invalid."), ["day_invalid"]],

  [t("No order has this number. Check the number."), ["order_unknown"]],
  [t("The order is being changed. Try again in a moment."), ["order_busy"]],
  [t("The order has no goods reserved here any more. Check the list again."), ["nothing_reserved", "ship_exceeds"]],
  [t("Fewer units than that are reserved here. Check the list again."), ["reject_exceeds"]],
  [t("This order is not for pickup."), ["not_a_pickup"]],
  [
    t("The order has changed in the meantime. Check the list again."),
    ["order_cancelled", "order_picked", "substitute_invalid", "void_exceeds"],
  ],
  [t("This item is not on the order or receipt. Check the item."), ["line_unknown"]],
  [t("That is more than can be returned. Earlier returns count too. Check the quantity."), ["return_exceeds"]],
  [t("No receipt has this number at that store on that day. Check all three."), ["receipt_unknown"]],
  [t("These goods have not been shipped or collected yet. Check the order number."), ["not_shipped"]],
  [t("The return period is over."), ["return_late"]],
  [t("This store does not take returns."), ["returns_not_taken"]],
  [t("The product data of this bundle is faulty. Tell your administrator."), ["bundle_invalid"]],

  [t("This alert no longer exists."), ["alert_unknown"]],
  [t("The consent was not recorded, because other customers use the same identifiers."), ["refused"]],

  [t("This coupon has been used already."), ["already_redeemed"]],
  [t("This coupon has expired."), ["expired"]],
  [t("This coupon’s campaign has been stopped."), ["campaign_deleted"]],
  [t("No coupon has this code."), ["unknown_code"]],
];

/** Only a fault of the console, the node or a proxy causes these. An administrator needs the code. */
const faults = [
  ...["internal", "operator_error", "operator_panic", "row_too_large", "record_too_large", "too_many_emits"],
  ...["too_many_rows", "bad_request", "unknown_path", "method_not_allowed", "media_type_unsupported", "wrong_type"],
  ...["not_one_event", "dry_run_unsupported", "return_ambiguous", "alert_outcome_invalid", "line_invalid"],
  ...["line_duplicate", "too_many_lines", "channel_unknown", "currency_invalid", "price_not_positive"],
];

export function explainCode(code: string): string {
  if (faults.includes(code)) return t("The system has a fault. Tell your administrator the code {code}.", { code });
  const [sentence] = explanations.find(([, codes]) => codes.includes(code)) ?? [];
  return sentence ?? t("This was refused with the code {code}. Ask your administrator.", { code });
}
