import { IntlMessageFormat } from "intl-messageformat";
import { SentenceTranslator } from "./sentences";

/** The languages that have a catalogue in src/locales, and English, each in its own words. */
export const languages = new Map([
  ["en", "English"],
  ["zh-CN", "简体中文"],
]);

const hasBase = (tag: string, other: string) => tag.split("-")[0] === other.split("-")[0];

function chooseLanguage(): string {
  const wishes = [localStorage.getItem("language") ?? "", ...navigator.languages];
  return wishes.map((wish) => [...languages.keys()].find((tag) => hasBase(tag, wish))).find(Boolean) ?? "en";
}

export const language = chooseLanguage();

/** The locale of numbers and dates. It is the browser's own if that is of the same language. */
export const locale = navigator.languages.find((tag) => hasBase(tag, language)) ?? language;

/** Reloads the page, since texts are translated once. */
export function changeLanguage(tag: string) {
  localStorage.setItem("language", tag);
  location.reload();
}

// Only the chosen language is fetched. If that fails, the console still starts, in English.
const catalogues = import.meta.glob<Record<string, string>>("../locales/*.json", { import: "default" });
const catalogue = await catalogues[`../locales/${language}.json`]?.().catch(reportError);
const translations = new Map(Object.entries(catalogue ?? {}));

/** Looks up what no literal names: a code of the API as `code:NAME`, or a fixed sentence of the node. */
export const findTranslation = (key: string) => translations.get(key);

const sentences = new SentenceTranslator(translations);

/** Translates a sentence that the node has composed. Never pass it a text that is only a user's. */
export const translateSentence = (english: string) => sentences.translate(english);

const formats = new Map<string, IntlMessageFormat>();

/**
 * Translates an English text, which must be a literal so that ESLint can look for it in the catalogues.
 * With values it is an ICU message, such as "{count, plural, one {# order} other {# orders}} at {place}".
 */
export function t(english: string, values?: Record<string, string | number>): string {
  const text = translations.get(english) ?? english;
  if (!values) return text;
  const format = formats.get(text) ?? new IntlMessageFormat(text, locale, undefined, { ignoreTag: true });
  formats.set(text, format);
  return String(format.format(values));
}
