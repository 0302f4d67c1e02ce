import { readdirSync, readFileSync } from "node:fs";
import { URL } from "node:url";

const folder = new URL("src/locales/", import.meta.url);
/** The texts that are translated into each language. */
const catalogues = new Map();
for (const name of readdirSync(folder)) {
  const [language] = name.split(".");
  const texts = Object.keys(JSON.parse(readFileSync(new URL(name, folder), "utf8")));
  catalogues.set(language, new Set(texts));
}
const shownAttributes = /^(about|alt|aria-label|empty|label|placeholder|submit|text|title|unset)$/;
const hasWords = (text) => /\p{L}{2}/u.test(text);
const isCode = (element) => ["code", "kbd"].includes(element.name?.name);

/** An ESLint rule: every text in markup goes through `t`, and every text that does has a translation. */
export default {
  create: (context) => ({
    SvelteText(node) {
      if (hasWords(node.value) && node.parent.type !== "SvelteStyleElement" && !isCode(node.parent))
        context.report({ node, message: "Pass this text through t()." });
    },
    "SvelteAttribute > SvelteLiteral"(node) {
      if (hasWords(node.value) && shownAttributes.test(node.parent.key.name))
        context.report({ node, message: "Pass this text through t()." });
    },
    "CallExpression[callee.name='t']"({ arguments: [node] }) {
      if (typeof node.value !== "string") return context.report({ node, message: "t() takes a string literal." });
      for (const [language, texts] of catalogues)
        if (!texts.has(node.value)) context.report({ node, message: `src/locales has no ${language} for this.` });
    },
  }),
};
