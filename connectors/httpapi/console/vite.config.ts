import { svelte } from "@sveltejs/vite-plugin-svelte";
import { readFileSync } from "node:fs";
import { defineConfig, type Plugin } from "vite";

const node = { target: process.env.ANABRANCH_URL ?? "http://127.0.0.1:8470" };

/**
 * Reduces the reference of codes to the rows about dead letters, since other tables use some of the same codes.
 * It drops their pointers to other pages, which the console cannot follow.
 */
const deadLetterRows: Plugin = {
  name: "dead-letter-rows",
  enforce: "pre",
  load(id) {
    if (!id.endsWith("/docs/reference/codes.md?raw")) return;
    const page = readFileSync(id.replace("?raw", ""), "utf8");
    const section = /^## Codes of dead letters$(.*?)^#+ Codes of conditions$/ms.exec(page)?.[1];
    if (!section) throw new Error("codes.md has no section about dead letters before that about conditions");
    const rows = section.split("\n").filter((line) => line.startsWith("| `"));
    const text = rows.join("\n").replace(/\. See \[[^|]*/g, " ");
    if (text.includes("](")) throw new Error('in codes.md, a dead letter has a link that does not follow "See"');
    return `export default ${JSON.stringify(text)};`;
  },
};

export default defineConfig({
  base: "./",
  plugins: [svelte(), deadLetterRows],
  resolve: { alias: { $lib: "/src/lib", $ui: "/src/ui" } },
  server: { proxy: { "/v1": node, "/sign-in": node, "/readyz": node } },
  build: {
    assetsInlineLimit: 0, // the Content-Security-Policy allows no data: address
    modulePreload: false,
    chunkSizeWarningLimit: 1000, // one script has all pages
    license: { fileName: "console-licences.txt" },
    // ../console.go serves the names that begin so.
    rolldownOptions: {
      output: { entryFileNames: "console.js", chunkFileNames: "console-[name].js", assetFileNames: "console[extname]" },
    },
  },
});
