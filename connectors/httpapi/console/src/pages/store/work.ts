import type { Schemas } from "$lib/api";
import { formatNumber } from "$lib/format";
import { nameLocation } from "$lib/names";
import { nameProduct } from "$lib/products";
import { locale, t } from "$lib/translate";

export type Order = Schemas["GuideOrder"];
export type Alert = Schemas["GuideAlert"];

/** A product without a name is known by its SKU. */
export const nameItem = (sku: string) => nameProduct(sku) || sku;

const monthMs = 30 * 86_400_000;
const clock = { hour: "2-digit", minute: "2-digit", hourCycle: "h23" } as const;
const today = new Intl.DateTimeFormat(locale, clock);
const otherDay = new Intl.DateTimeFormat(locale, { month: "short", day: "numeric", ...clock });
const otherYear = new Intl.DateTimeFormat(locale, { dateStyle: "medium" });

/** Shorter than `formatTime`: a guide is in the store's zone, and has no use for seconds. */
export function formatMoment(time: string): string {
  const date = new Date(time);
  const now = new Date();
  if (date.getFullYear() !== now.getFullYear() && Math.abs(+date - +now) > monthMs) return otherYear.format(date);
  return (date.toDateString() === now.toDateString() ? today : otherDay).format(date);
}

const list = new Intl.ListFormat(locale, { type: "conjunction" });

export function formatPlaces(places: Schemas["GuidePlace"][]): string {
  return list.format(
    places.map(({ location, distance_m }) => {
      const place = nameLocation(location);
      if (!distance_m) return place;
      return t("{place} ({distance} km)", { place, distance: formatNumber(Math.ceil(distance_m / 100) / 10) });
    }),
  );
}

/** For the names of things that must be unique, such as a return's document. */
export const makeNumber = () => crypto.getRandomValues(new Uint32Array(2)).join("-");
