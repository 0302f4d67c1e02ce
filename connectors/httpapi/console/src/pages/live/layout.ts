import type { ItemOf } from "$lib/api";

export type Site = Pick<ItemOf<"/v1/locations">, "location" | "kind" | "city" | "lat" | "lon">;
interface Point {
  x: number;
  y: number;
}

const cell = { width: 148, height: 64 };
const margin = 14;
const captionHeight = 34;

/** Maps values to the range from 0 to 1. */
function buildScale(values: number[]) {
  const [least, most] = [Math.min(...values), Math.max(...values)];
  return (value: number) => (most > least ? (value - least) / (most - least) : 0.5);
}

/**
 * Gives each place the free cell of a grid that is nearest to where it lies, so that no label covers another.
 * Places without coordinates get rows of their own below.
 */
export function layOutPlaces(places: Site[], width: number) {
  const located = places.filter((place) => place.lat || place.lon);
  const others = places.filter((place) => !located.includes(place));
  const inner = width - 2 * margin;
  const columns = Math.max(1, Math.floor(inner / cell.width));
  const rows = located.length && Math.max(4, Math.ceil((1.3 * located.length) / columns));
  const free = Array.from({ length: rows * columns }, (_, index) => ({
    x: index % columns,
    y: Math.floor(index / columns),
  }));
  const east = buildScale(located.map((place) => place.lon));
  const north = buildScale(located.map((place) => place.lat));
  const pins = new Map<string, Site & Point>();

  for (const place of located) {
    const distance = ({ x, y }: Point) =>
      Math.hypot(x - east(place.lon) * (columns - 1), y - (1 - north(place.lat)) * (rows - 1));
    const nearest = free.reduce((best, other) => (distance(other) < distance(best) ? other : best));
    free.splice(free.indexOf(nearest), 1);
    pins.set(place.location, {
      ...place,
      x: margin + ((nearest.x + 0.5) * inner) / columns,
      y: margin + (nearest.y + 0.5) * cell.height,
    });
  }

  const mapHeight = rows && rows * cell.height + 2 * margin;
  const perRow = Math.min(columns, others.length);
  others.forEach((place, index) => {
    pins.set(place.location, {
      ...place,
      x: margin + (((index % perRow) + 0.5) * inner) / perRow,
      y: mapHeight + 6 + (Math.floor(index / perRow) + 0.5) * cell.height,
    });
  });
  const bandHeight = others.length && Math.ceil(others.length / perRow) * cell.height + captionHeight;
  return { pins, bandHeight, height: mapHeight + bandHeight };
}

/** A curve that bends to one side, so that the two directions between two places stay apart. */
export function drawCurve(from: Point, to: Point): string {
  const bend = 0.14;
  const x = (from.x + to.x) / 2 + (to.y - from.y) * bend;
  const y = (from.y + to.y) / 2 - (to.x - from.x) * bend;
  return `M${from.x} ${from.y} Q${x} ${y} ${to.x} ${to.y}`;
}
