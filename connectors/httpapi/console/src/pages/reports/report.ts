import type { Query } from "$lib/address";
import { buildAddress, sendRequest, type Schemas } from "$lib/api";
import { formatMoney, formatNumber, formatShare } from "$lib/format";
import { session } from "$lib/session.svelte";
import { nameCode } from "$lib/words";

export function isMeasureAllowed(measure: Schemas["Measure"]): boolean {
  return (
    session.hasRole(measure.role) && (!session.caller?.locations || Boolean(measure.dimensions?.includes("place")))
  );
}

/** Asks until the report is complete. The node holds each request for a second, so this needs no pause. */
export async function runReport(
  question: Query,
  signal?: AbortSignal,
  onprogress?: (percent: number) => void,
): Promise<Response> {
  for (let run = ""; ;) {
    signal?.throwIfAborted();
    const response = await sendRequest(buildAddress("/v1/reports/{measure}", { ...question, run }));
    if (response.status !== 202) return response;
    const progress: Schemas["ReportProgress"] = await response.json();
    run = progress.run;
    onprogress?.(progress.percent);
  }
}

/** A plain link could not carry the token. */
export async function downloadReport(question: Query): Promise<string> {
  const response = await runReport({ ...question, format: "csv" });
  const link = document.createElement("a");
  link.href = URL.createObjectURL(await response.blob());
  link.download = `${question.measure}.csv`;
  link.click();
  URL.revokeObjectURL(link.href);
  return `Downloaded ${link.download}.`;
}

export function isFigure(column: Schemas["Column"]): boolean {
  return !["text", "day", "month"].includes(column.type);
}

export function formatCell(cell: unknown, column: Schemas["Column"]): string {
  const text = String(cell ?? "");
  if (!text) return isFigure(column) ? "–" : "Not given";
  if (column.type === "money") return formatMoney(text);
  if (column.type === "count") return formatNumber(text);
  if (isFigure(column)) return formatShare(text);
  return column.values || ["channel", "kind", "reason"].includes(column.name) ? nameCode(text) : text;
}
