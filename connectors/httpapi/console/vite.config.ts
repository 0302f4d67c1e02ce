import { svelte } from "@sveltejs/vite-plugin-svelte";
import { defineConfig } from "vite";

const node = { target: process.env.ANABRANCH_URL ?? "http://127.0.0.1:8470" };

export default defineConfig({
  base: "./",
  plugins: [svelte()],
  resolve: { alias: { $lib: "/src/lib", $ui: "/src/ui" } },
  server: { proxy: { "/v1": node, "/openapi.json": node, "/readyz": node } },
  build: {
    assetsInlineLimit: 0, // the Content-Security-Policy allows no data: address
    modulePreload: false,
    license: { fileName: "console-licences.txt" },
    // ../console.go serves these names.
    rollupOptions: { output: { entryFileNames: "console.js", assetFileNames: "console[extname]" } },
  },
});
