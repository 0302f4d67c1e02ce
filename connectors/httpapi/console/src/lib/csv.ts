/**
 * A spreadsheet would run a text that begins like a formula, unless an apostrophe comes first.
 * Some also begin a new cell after a semicolon, a tab or a line break.
 */
function formatField(value: string | number): string {
  const isNumber = typeof value === "number" || /^-?\d+(\.\d+)?$/.test(value);
  const text = isNumber ? String(value) : value.replace(/(^|[;\t\r\n])(?=\s*[=+\-@])/g, "$1'");
  return /[",;\t\r\n]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
}

/** Lets the browser save rows as a file. Its byte order mark tells Excel that it is UTF-8. */
export function saveCsv(name: string, rows: (string | number)[][]) {
  const text = rows.map((row) => `${row.map(formatField).join(",")}\r\n`).join("");
  const link = document.createElement("a");
  link.href = URL.createObjectURL(new Blob(["\ufeff", text], { type: "text/csv" }));
  link.download = `${name}.csv`;
  link.click();
  URL.revokeObjectURL(link.href);
}
