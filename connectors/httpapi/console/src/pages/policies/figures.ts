import type { Schemas } from "$lib/api";
import { formatMoney, formatNumber, formatShare } from "$lib/format";
import { t } from "$lib/translate";

type Run = Schemas["Run"];

/** Puts the main figures of a backtest's two runs side by side. */
export function compareRuns(history: Run, draft: Run) {
  const rows: { name: string; before: string; after: string; change: string }[] = [];

  function addRow(
    name: string,
    read: (run: Run) => number | string | null | undefined,
    format: (value: number) => string = formatNumber,
  ) {
    const [before, after] = [Number(read(history) ?? NaN), Number(read(draft) ?? NaN)];
    if (Number.isNaN(before) && Number.isNaN(after)) return;
    const show = (value: number) => (Number.isNaN(value) ? "" : format(value));
    const change = after - before ? `${after > before ? "+" : "−"}${format(Math.abs(after - before))}` : "";
    rows.push({ name, before: show(before), after: show(after), change });
  }

  addRow(t("Offers"), (run) => run.actions?.offers);
  addRow(t("Customers with an offer"), (run) => run.actions?.customers);
  addRow(t("Offers suppressed"), (run) => run.actions?.suppressions);
  addRow(t("Orders"), (run) => run.orders.count);
  addRow(t("Fill rate"), (run) => run.orders.fill_rate, formatShare);
  addRow(t("Promises kept"), (run) => run.promises.rate, formatShare);
  addRow(t("Split orders"), (run) => run.orders.split);
  addRow(t("Parcels"), (run) => run.orders.parcels);
  addRow(t("Distance in km"), (run) => Math.round(run.orders.kilometres));
  for (const [index, { currency }] of (history.money ?? []).entries()) {
    const format = (amount: number) => formatMoney(amount, currency);
    addRow(t("Cost"), (run) => run.money?.[index]?.cost, format);
    // An order that fails costs nothing, so the whole cost flatters the run that serves less.
    if (draft.orders.common < Math.max(history.orders.count, draft.orders.count))
      addRow(t("Cost of orders fulfilled equally in both runs"), (run) => run.money?.[index]?.common_cost, format);
    addRow(t("Lost order sales"), (run) => run.money?.[index]?.lost_orders, format);
    addRow(t("Lost POS sales"), (run) => run.money?.[index]?.lost_till_sales, format);
  }
  return rows;
}
