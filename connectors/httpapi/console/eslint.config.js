import js from "@eslint/js";
import svelte from "eslint-plugin-svelte";
import { defineConfig } from "eslint/config";
import ts from "typescript-eslint";
import translated from "./eslint.texts.js";

export default defineConfig(
  { ignores: ["dist", "test-results", "src/lib/openapi.d.ts"] },
  js.configs.recommended,
  ts.configs.strict,
  svelte.configs.recommended,
  {
    files: ["**/*.svelte", "**/*.svelte.ts"],
    languageOptions: { parserOptions: { parser: ts.parser } },
    rules: { "no-undef": "off" }, // svelte-check knows the browser's names
  },
  { rules: { eqeqeq: "error", "max-lines": ["error", 400] } },
  { files: ["src/**"], plugins: { texts: { rules: { translated } } }, rules: { "texts/translated": "error" } },
  {
    files: ["tests/**"],
    languageOptions: { parserOptions: { projectService: true } },
    rules: {
      "@typescript-eslint/no-floating-promises": "error",
      "no-empty-pattern": ["error", { allowObjectPatternsAsParameters: true }], // Playwright's fixtures need them
      "no-restricted-properties": ["error", { property: "waitForTimeout", message: "Wait for a condition." }],
    },
  },
);
