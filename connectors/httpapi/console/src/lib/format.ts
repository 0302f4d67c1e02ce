/** The API gives amounts and shares as decimal strings. */
type Figure = number | string;

const plain = new Intl.NumberFormat(undefined, { maximumFractionDigits: 3 });
const rounded = new Intl.NumberFormat(undefined, { maximumSignificantDigits: 3 });
const money = new Intl.NumberFormat(undefined, { minimumFractionDigits: 2, maximumFractionDigits: 2 });
const percent = new Intl.NumberFormat(undefined, { style: "percent", maximumFractionDigits: 1 });
const clock = new Intl.DateTimeFormat(undefined, { timeStyle: "long", hourCycle: "h23" });
const calendar = new Intl.DateTimeFormat(undefined, { dateStyle: "medium", timeStyle: "long", hourCycle: "h23" });

export function formatNumber(figure: Figure): string {
  return plain.format(Number(figure));
}

export function formatRounded(figure: Figure): string {
  return rounded.format(Number(figure));
}

/** Weighed goods are counted in thousandths, and have 3 as their decimals. */
export function formatQuantity(quantity: number, decimals = 0): string {
  return formatNumber(quantity / 10 ** decimals);
}

export function formatCount(count: number, noun: string): string {
  return `${formatNumber(count)} ${noun}${count === 1 ? "" : "s"}`;
}

export function formatMoney(amount: Figure, currency = ""): string {
  return `${money.format(Number(amount))}\u00a0${currency}`.trim();
}

export function formatShare(share: Figure): string {
  return percent.format(Number(share));
}

/** Local time with its zone, and with its date unless that is today. */
export function formatTime(time: string): string {
  const date = new Date(time);
  return (date.toDateString() === new Date().toDateString() ? clock : calendar).format(date);
}

const units = [
  ["d", 86_400e6],
  ["h", 3600e6],
  ["min", 60e6],
  ["s", 1e6],
] as const;

export function formatDuration(microseconds: number): string {
  const [unit, size] = units.find(([, size]) => Math.abs(microseconds) >= size) ?? ["ms", 1e3];
  return `${formatRounded(microseconds / size)}\u00a0${unit}`;
}

export function capitalise(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1);
}

export function formatSentence(text: string): string {
  return capitalise(text).replace(/([^.!?])$/, "$1.");
}

export function sumBy<T>(items: readonly T[], read: (item: T) => number): number {
  return items.reduce((sum, item) => sum + read(item), 0);
}
