import { endSentence } from "./sentences";
import { language, locale, t, translateSentence } from "./translate";

/** The API gives amounts and shares as decimal strings. */
type Figure = number | string;

/** Intl reads a decimal string exactly, while a number has only 15 digits. figures.ts reads only Latin digits back. */
function createFormat(options: Intl.NumberFormatOptions) {
  const format = new Intl.NumberFormat(locale, { numberingSystem: "latn", signDisplay: "negative", ...options });
  return (figure: Figure) => format.format(figure as number | `${number}`);
}

const clock = new Intl.DateTimeFormat(locale, { timeStyle: "long", hourCycle: "h23" });
const calendar = new Intl.DateTimeFormat(locale, { dateStyle: "medium", timeStyle: "long", hourCycle: "h23" });

export const formatNumber = createFormat({ maximumFractionDigits: 3 });
export const formatRounded = createFormat({ maximumSignificantDigits: 3 });
export const formatShare = createFormat({ style: "percent", maximumFractionDigits: 1 });

/** Weighed goods are counted in thousandths, and have 3 as their decimals. */
export function formatQuantity(quantity: number, decimals = 0): string {
  return formatNumber(quantity / 10 ** decimals);
}

function countDecimals(currency: string): number | undefined {
  if (!/^[A-Za-z]{3}$/.test(currency)) return 2;
  return new Intl.NumberFormat(locale, { style: "currency", currency }).resolvedOptions().maximumFractionDigits;
}

const amountFormats = new Map<string, (amount: Figure) => string>();

/** An amount with its currency's decimals, for where the currency is named elsewhere. */
export function formatAmount(amount: Figure, currency = ""): string {
  let format = amountFormats.get(currency);
  if (!format) {
    const decimals = countDecimals(currency);
    format = createFormat({ minimumFractionDigits: decimals, maximumFractionDigits: decimals });
    amountFormats.set(currency, format);
  }
  return format(amount);
}

export function formatMoney(amount: Figure, currency = ""): string {
  return `${formatAmount(amount, currency)}\u00a0${currency}`.trim();
}

/** Local time with its zone, and with its date unless that is today. */
export function formatTime(time: string): string {
  const date = new Date(time);
  return (date.toDateString() === new Date().toDateString() ? clock : calendar).format(date);
}

/** The day in the browser's zone, such as 2026-11-20, or one so many days later. */
export function findToday(daysLater = 0): string {
  const now = new Date();
  now.setDate(now.getDate() + daysLater);
  return new Date(now.getTime() - now.getTimezoneOffset() * 60_000).toISOString().slice(0, 10);
}

const millisecond = { name: t("ms"), microseconds: 1e3 };
export const durationUnits = [
  { name: t("d"), microseconds: 86_400e6 },
  { name: t("h"), microseconds: 3600e6 },
  { name: t("min"), microseconds: 60e6 },
  { name: t("s"), microseconds: 1e6 },
  millisecond,
];

export function formatDuration(microseconds: number): string {
  const unit = durationUnits.find((each) => Math.abs(microseconds) >= each.microseconds) ?? millisecond;
  return `${formatRounded(microseconds / unit.microseconds)}\u00a0${unit.name}`;
}

/** The API gives 0 for a signal strength that is not known. */
export function formatSignal(dBm: Figure): string {
  return Number(dBm) ? `${formatNumber(dBm)}\u00a0dBm` : "";
}

/** The API gives “0.00” for a count that is not done, or was never compared. */
export function formatReadRate(rate?: string): string {
  return rate && Number(rate) ? formatShare(rate) : "";
}

export function capitalise(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1);
}

/** Makes a sentence of words that must not be translated, such as a user's. */
export function punctuateSentence(text: string): string {
  return endSentence(capitalise(text), language);
}

/** Makes a sentence of the node's words, in the console's language if the catalogue has them. */
export function formatSentence(text: string): string {
  const translation = translateSentence(text);
  // A translation may begin with a name, whose case must stay.
  return translation === text ? punctuateSentence(text) : endSentence(translation, language, true);
}

export function sumBy<T>(items: readonly T[], read: (item: T) => number): number {
  return items.reduce((sum, item) => sum + read(item), 0);
}
