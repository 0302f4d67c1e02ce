// The node's English is stored and published, so the console translates it by recognising it.
// See "Server messages" in docs/internals/console.md.

const separator = "; ";

/** A sentence can quote what a sender wrote. Beyond these bounds it stays English, so that it can't stall a page. */
const maxLength = 4_000;
const maxTries = 1_000;

interface Pattern {
  /** The fixed words before the first placeholder. */
  start: string;
  /** Each placeholder, with the fixed words that follow it. */
  slots: { name: string; words: string }[];
  fixedLength: number;
  translation: string;
}

function parsePattern(english: string, translation: string): Pattern {
  const fixed = english.split(/\{\w+\}/);
  const slots = [...english.matchAll(/\{(\w+)\}([^{]*)/g)].map(([, name = "", words = ""]) => ({ name, words }));
  return { start: fixed[0] ?? "", slots, fixedLength: fixed.join("").length, translation };
}

/** Translates the node's sentences by the `node:` entries of a catalogue. */
export class SentenceTranslator {
  #catalogue: ReadonlyMap<string, string>;
  #patterns: Pattern[];
  #triesLeft = 0;

  constructor(catalogue: ReadonlyMap<string, string>) {
    this.#catalogue = catalogue;
    this.#patterns = [...catalogue]
      .filter(([key]) => key.startsWith("node:") && key.includes("{"))
      .map(([key, translation]) => parsePattern(key.slice("node:".length), translation))
      .sort((one, other) => other.fixedLength - one.fixedLength);
  }

  /** Leaves in English what no entry matches. */
  translate(english: string): string {
    if (this.#catalogue.size === 0 || english.length > maxLength) return english;
    this.#triesLeft = maxTries;
    const translation = this.#matchText(english);
    return translation && this.#triesLeft >= 0 ? translation : english;
  }

  #matchText(text: string): string | undefined {
    return this.#matchWhole(text) ?? (text.includes(separator) ? this.#matchClauses(text) : undefined);
  }

  #matchClauses(text: string): string | undefined {
    const clauses = text.split(separator);
    const matches = clauses.map((clause) => this.#matchWhole(clause));
    if (!matches.some(Boolean)) return undefined;
    const ownSeparator = this.#catalogue.get(`node:${separator}`) ?? separator;
    // Next to an unknown clause, the separator may be a part of a name.
    const chooseSeparator = (at: number) => (matches[at - 1] && matches[at] ? ownSeparator : separator);
    return clauses.map((clause, at) => (at > 0 ? chooseSeparator(at) : "") + (matches[at] ?? clause)).join("");
  }

  #matchWhole(text: string, isNested = false): string | undefined {
    const exact = this.#catalogue.get(`node:${text}`);
    if (exact) return exact;
    for (const { start, slots, translation } of this.#patterns) {
      // Otherwise a name with a colon would be read as two subjects.
      if (isNested && slots[0]?.name === "subject") continue;
      if (!text.startsWith(start) || !slots.every(({ words }) => text.includes(words))) continue;
      const values = this.#matchSlots(slots, text.slice(start.length));
      if (values) return translation.replace(/\{(\w+)\}/g, (_, name: string) => values[name] ?? "");
    }
    return undefined;
  }

  #matchSlots([slot, ...others]: Pattern["slots"], text: string): Record<string, string> | undefined {
    if (!slot) return text ? undefined : {};
    // A name may contain the words that follow it, so each of their occurrences is tried.
    let end = others.length > 0 ? text.indexOf(slot.words, 1) : text.length - slot.words.length;
    while (end > 0 && text.startsWith(slot.words, end) && --this.#triesLeft >= 0) {
      const value = this.#readValue(slot.name, text.slice(0, end));
      const values = value && this.#matchSlots(others, text.slice(end + slot.words.length));
      if (value && values) return { ...values, [slot.name]: value };
      end = others.length > 0 ? text.indexOf(slot.words, end + 1) : -1;
    }
    return undefined;
  }

  /** The name of a placeholder says what it can stand for. */
  #readValue(name: string, text: string): string | undefined {
    if (name === "clauses") return this.#matchText(text);
    if (text.includes(separator)) return undefined;
    switch (name.replace(/\d$/, "")) {
      case "clause":
        return this.#matchWhole(text, true);
      case "code":
        return this.#catalogue.get(`code:${text}`) ?? text;
      case "n":
        return /^-?\d[\d.,]*$/.test(text) ? text : undefined;
      case "currency":
        return /^[A-Z]{3}$/.test(text) ? text : undefined;
      case "listed":
        return text.includes(", ") ? undefined : text;
      default:
        return text;
    }
  }
}

/** Tells Chinese with a Latin name in it from English with a Chinese name in it. */
function isChinese(text: string): boolean {
  return /[，：；。]/.test(text) || (/\p{Script=Han}/u.test(text) && !/[a-z]:? [a-z]/.test(text));
}

/** Adds the full stop of the sentence's own language, which is the console's or else English. */
export function endSentence(text: string, language: string, isTranslated = isChinese(text)): string {
  if (/^$|[.!?。！？]$/.test(text)) return text;
  return text + (isTranslated && language.startsWith("zh") ? "。" : ".");
}
