// A Cell may hold any markup, so its value is read from the page. Ref, Time and Bar state theirs in attributes.
import { type Figure, findFigure } from "$lib/figures";
import { locale, t } from "$lib/translate";

export interface Sort {
  /** That of the column. */
  label: string;
  descending: boolean;
}

/** What the Cells of a header row get from their table. */
export interface Header {
  readonly sort?: Sort;
  /** It is missing if there is nothing to sort. */
  readonly onsort?: (label: string) => void;
}

export interface CellValue {
  /** As it is exported. */
  text: string;
  /** What stands beside an id, a time or a figure, such as an item's name. */
  detail?: string;
  /** The names that are shown in place of ids. */
  label?: string;
  /** The cell is sorted by this if it has one, and otherwise by its label or text. */
  rank?: number;
  figure?: Figure;
}

interface Part {
  text: string;
  kind?: "ids" | "time";
  label?: string;
}

function listParts(node: Node, withButtons: boolean): Part[] {
  if (node instanceof Text) return [{ text: node.data.replace(/[ \t\r\n]+/g, " ").trim() }];
  if (!(node instanceof HTMLElement) || node.matches("dialog, [type=checkbox], [type=radio]")) return [];
  if (node instanceof HTMLButtonElement && !withButtons) return [];
  if (node instanceof HTMLInputElement) return [{ text: node.value }];
  if (node instanceof HTMLSelectElement) return [{ text: node.selectedOptions[0]?.text ?? "" }];
  if (node instanceof HTMLTimeElement) return [{ text: node.dateTime, kind: "time" }];
  if (node.role === "img") return [{ text: node.ariaLabel ?? "" }];
  const { ids, names = "" } = node.dataset;
  const label = node.matches(".labels") ? names : undefined;
  if (ids !== undefined) return [{ text: ids, kind: "ids", label }, { text: names }];
  return [...node.childNodes].flatMap((child) => listParts(child, withButtons));
}

const isFilled = ({ text }: Part) => text !== "" && text !== "–";
const joinParts = (parts: Part[]) => parts.map((part) => part.text).join(" ");

export function readCell(cell?: HTMLTableCellElement): CellValue {
  if (!cell) return { text: "" };
  // A button's text is no data, unless the cell has no other.
  const data = listParts(cell, false).filter((part) => part.text);
  const parts = (data.length ? data : listParts(cell, true)).filter(isFilled);
  const [first, ...rest] = parts;
  if (!first) return { text: "" };
  const detail = joinParts(rest);
  if (first.kind === "time") return { text: first.text, detail, rank: Date.parse(first.text) };
  if (first.kind === "ids") return { text: first.text, detail, label: first.label };

  // Outside a numeric column, digits without a unit may be a name, such as the size 007.
  const figure = findFigure(first.text);
  if (!figure || (figure.kind === "number" && !cell.matches(".figures"))) return { text: joinParts(parts) };
  if (figure.isAlone) return { text: figure.plain, detail, rank: Number(figure.plain), figure };
  return { text: joinParts(parts), rank: cell.matches(".figures") ? Number(figure.plain) : undefined };
}

const collator = new Intl.Collator(locale, { numeric: true });

/** Figures come before texts. Empty cells come last in both directions. */
export function compareCells(a: CellValue | undefined, b: CellValue | undefined, descending: boolean): number {
  if (!a?.text || !b?.text) return Number(!a?.text) - Number(!b?.text);
  const order = (a.rank ?? Infinity) - (b.rank ?? Infinity) || collator.compare(a.label ?? a.text, b.label ?? b.text);
  return descending ? -order : order;
}

/** Lists the columns that hold data, each with its cells from top to bottom. */
export function listColumns(table: HTMLTableElement) {
  const rows = [...(table.tBodies[0]?.rows ?? [])];
  return [...(table.rows[0]?.cells ?? [])].flatMap(({ dataset: { label }, cellIndex }) =>
    label ? [{ label, cells: rows.map((row) => row.cells[cellIndex]) }] : [],
  );
}

/** A currency or a detail gets a column of its own, so that a spreadsheet can sum the figure or look up the id. */
function splitColumn(column: string, values: CellValue[]): string[][] {
  const isDuration = values.some(({ figure }) => figure?.kind === "duration");
  const main = [isDuration ? t("{column} (seconds)", { column }) : column, ...values.map(({ text }) => text)];
  const extras = [
    [t("{column} (currency)", { column }), ...values.map(({ figure }) => figure?.currency ?? "")],
    [t("{column} (details)", { column }), ...values.map(({ detail }) => detail ?? "")],
  ];
  return [main, ...extras.filter((fields) => fields.slice(1).some(Boolean))];
}

/** Returns the header and the rows, in the order in which they are shown. */
export function readTable(table: HTMLTableElement): string[][] {
  const columns = listColumns(table).flatMap(({ label, cells }) => splitColumn(label, cells.map(readCell)));
  return (columns[0] ?? []).map((_, row) => columns.map((fields) => fields[row] ?? ""));
}
