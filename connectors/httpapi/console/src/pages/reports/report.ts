import type { Query } from "$lib/address";
import { buildAddress, sendRequest, type Schemas } from "$lib/api";
import { formatAmount, formatNumber, formatSentence, formatShare } from "$lib/format";
import { nameLocation, nameStaff, noteNames } from "$lib/names";
import { hasStatus } from "$lib/request";
import { session } from "$lib/session.svelte";
import { findTranslation, t } from "$lib/translate";
import { nameCode } from "$lib/words";

export function isMeasureAllowed(measure: Schemas["Measure"]): boolean {
  const fitsPlaces = !session.caller?.locations || Boolean(measure.dimensions?.includes("place"));
  const hasRole = [measure.role, ...(measure.jobs ?? [])].some(session.hasRole);
  return hasRole && fitsPlaces && (!session.caller?.brands || measure.for_brands);
}

/** Asks until the report is complete. The node holds each request for a second, so this needs no pause. */
export async function runReport(
  question: Query,
  signal?: AbortSignal,
  onprogress?: (percent: number) => void,
): Promise<Response> {
  for (let run = question.run; ;) {
    signal?.throwIfAborted();
    const response = await sendRequest(buildAddress("/v1/reports/{measure}", { ...question, run }));
    if (response.status !== 202) return response;
    const progress: Schemas["ReportProgress"] = await response.json();
    run = progress.run;
    onprogress?.(progress.percent);
  }
}

/** Takes the report from the answer of `runReport`. */
export async function readReport(response: Response): Promise<Schemas["ReportBody"]> {
  const report: Schemas["ReportBody"] = await response.json();
  noteNames(report);
  return report;
}

export const rowsOfPage = 50;

/** Reads other rows of the report that is shown. */
export type ReadRows = (page: { sort?: string; offset?: number; limit: number }) => Promise<Schemas["ReportBody"]>;

/** A node keeps a run for a minute. After that, or at another node, the report is computed again. */
export function followRun(question: Query, run: string, signal: AbortSignal): ReadRows {
  return async ({ sort, offset = 0, limit }) => {
    const asked = { ...question, sort, offset: String(offset), limit: String(limit) };
    const response = await runReport({ ...asked, run }, signal).catch((error) => {
      if (!hasStatus(error, 404)) throw error;
      return runReport(asked, signal);
    });
    const report = await readReport(response);
    run = report.run;
    return report;
  };
}

/** A plain link could not carry the token. */
export async function downloadReport(question: Query): Promise<string> {
  const response = await runReport({ ...question, format: "csv" });
  const link = document.createElement("a");
  link.href = URL.createObjectURL(await response.blob());
  link.download = `${question.measure}.csv`;
  link.click();
  URL.revokeObjectURL(link.href);
  return t("Downloaded {file}.", { file: link.download });
}

/** A code can mean something else as a column: `medium` is also a degree of confidence. */
export const nameColumn = (name: string) => findTranslation(`column:${name}`) ?? nameCode(name);

/** Says what a measure or a column is. The node's own English names other columns by their codes. */
export function explainHelp(help: string): string {
  return formatSentence(findTranslation(help) ?? help.replaceAll("_", " "));
}

/** Returns the rows, each with its cells under the names of their columns. */
export function listRecords({ rows, columns }: Schemas["ReportBody"]): Partial<Record<string, string>>[] {
  return (rows ?? []).map((cells) =>
    Object.fromEntries((columns ?? []).map(({ name }, index) => [name, String(cells?.[index] ?? "")])),
  );
}

export function isFigure(column: Schemas["Column"]): boolean {
  return !["text", "day", "month"].includes(column.type);
}

export const placeColumns = ["place", "origin", "fulfiller"];

/** What the id in a cell stands for, if it is a location or an employee. An account is such as `staff:lin`. */
export function findNamed(column: string, text: string): { kind: "place" | "staff"; id: string } | undefined {
  if (placeColumns.includes(column)) return { kind: "place", id: text };
  if (column === "agent") return { kind: "staff", id: text };
  const [, kind, id] = (column === "account" && /^(staff|location):(.+)$/s.exec(text)) || [];
  return id ? { kind: kind === "staff" ? "staff" : "place", id } : undefined;
}

function formatCell(cell: unknown, column: Schemas["Column"], currency = ""): string {
  const text = String(cell ?? "");
  if (!text) return isFigure(column) ? "–" : t("Not given");
  if (column.type === "money") return formatAmount(text, currency);
  if (column.type === "count" || column.type === "score") return formatNumber(text);
  if (isFigure(column)) return formatShare(text);
  const named = findNamed(column.name, text);
  if (named) {
    const name = named.kind === "place" ? nameLocation(named.id) : nameStaff(named.id);
    return name === named.id ? text : name;
  }
  return column.values || ["channel", "kind", "reason"].includes(column.name) ? nameCode(text) : text;
}

/** A column as it is shown. A compared figure has its earlier value and its change in the same cell. */
export interface ShownColumn {
  column: Schemas["Column"];
  /** Positions in a row; the last three are -1 if there is no such column. */
  at: number;
  before: number;
  change: number;
  currency: number;
}

/** The texts after the figures say what a product is called, and so move beside its SKU. */
export function listShownColumns({ columns, compared, question }: Schemas["ReportBody"]): ShownColumn[] {
  const find = (name: string) => (compared ? (columns ?? []).findIndex((column) => column.name === name) : -1);
  const all = (columns ?? []).map((column, at) => ({
    column,
    at,
    before: find(`${column.name}_before`),
    change: find(`${column.name}_change`),
    currency: (columns ?? []).findIndex(({ name }) => name === "currency"),
  }));
  const own = all.filter(({ at }) => !all.some(({ before, change }) => at === before || at === change));
  const dimensions = own.slice(0, question.by?.length ?? 0);
  const rest = own.slice(dimensions.length);
  const names = rest.filter(({ column }) => !isFigure(column));
  const afterSku = dimensions.findIndex(({ column }) => column.name === "sku") + 1;
  return [...dimensions.toSpliced(afterSku, 0, ...names), ...rest.filter(({ column }) => isFigure(column))];
}

/** Formats a row's cell of a column, or its earlier value. An amount has the decimals of the row's currency. */
export function formatShown(cells: unknown[] | null, shown: ShownColumn, at = shown.at): string {
  return formatCell(cells?.[at], shown.column, String(cells?.[shown.currency] ?? ""));
}

/** Such as “+12% from 40”, or nothing without a comparison. */
export function formatComparison(cells: unknown[], shown: ShownColumn): string {
  if (shown.before < 0) return "";
  const earlier = formatShown(cells, shown, shown.before);
  const share = Number(cells[shown.change] ?? NaN);
  if (Number.isNaN(share)) return t("was {earlier}", { earlier });
  return t("{change} from {earlier}", { change: `${share > 0 ? "+" : ""}${formatShare(share)}`, earlier });
}
