import { post, type Body, type Schemas } from "$lib/api";
import { t } from "$lib/translate";
import { writeOnce } from "$lib/write";
import { mergeChanges } from "./merge";
import type { PolicyDocument, PolicyVersion } from "./settings";

type Policy = Schemas["Policy"];

/** A shadow has a number too, and lasts only until the next publication. */
export const findNewest = (policy: Policy): PolicyVersion => policy.shadow?.policy ?? policy.current;

const pickSettings = (version: PolicyDocument) => ({
  name: version.name,
  [version.name]: version[version.name as keyof PolicyDocument],
});

/** The node reads and writes the YAML, so that a draft has the same rules as a policy file. */
const readText = (text: string) => post("/v1/policy-drafts", { body: { text } });

async function formatSettings(settings: unknown): Promise<string> {
  // If the node can't parse a value, the JSON is the draft, and its check names the value.
  return (await readText(JSON.stringify(settings))).formatted ?? JSON.stringify(settings, null, 2);
}

export interface Fault {
  line?: number;
  message: string;
}

interface Check {
  text: string;
  faults: Fault[];
  /** As it is published: with only the fields of the text. */
  written?: PolicyDocument;
  /** As the node has read it, with its defaults. */
  document?: PolicyDocument;
  takesExpectedVersion?: boolean;
}

/** A policy that is being edited. */
export class Draft {
  text = $state("");
  author = $state("");
  comment = $state("");
  isShadow = $state(false);
  /** The policy as its editor has last acknowledged it. A publication expects that nothing newer exists. */
  seen: Policy;
  /** The settings that both this editor and another have changed, and of which the draft keeps its own. */
  clashes = $state.raw<string[]>([]);
  #check = $state.raw<Check>();
  /** The node's verdict, if it is about the present text. */
  check = $derived(this.#check?.text === this.text ? this.#check : undefined);

  readonly isRollback: boolean;

  /** The version that the draft begins as, until the node has turned it into the text. */
  #start?: PolicyVersion;

  constructor(policy: Policy, start: PolicyVersion) {
    this.isRollback = start.version !== policy.current.version;
    this.seen = $state.raw(policy);
    this.#start = start;
    if (this.isRollback) this.comment = t("Back to version {version}", { version: start.version });
  }

  /** Fills in the text of a new draft. A rollback is also checked, so that its difference shows at once. */
  async open() {
    if (!this.#start) return;
    const text = await formatSettings(pickSettings(this.#start));
    const check = this.isRollback ? await this.#requestCheck(text) : undefined;
    if (!this.#start) return; // an earlier call has finished, and the text may be edited already
    this.#start = undefined;
    this.text = text;
    this.#check = check;
  }

  async #requestCheck(text: string): Promise<Check> {
    const answer = await readText(text);
    const written = answer.document as PolicyDocument | undefined;
    const { name } = this.seen.current;
    if (written && written.name !== name) throw new Error(t("The draft’s field “name” must be “{name}”.", { name }));
    return {
      text,
      faults: answer.faults ?? [],
      written,
      document: answer.policy as PolicyDocument | undefined,
      takesExpectedVersion: answer.takes_expected_version,
    };
  }

  async checkText(): Promise<Check> {
    this.#check = await this.#requestCheck(this.text);
    return this.#check;
  }

  /** The draft, if the node has found no fault in it. */
  get document(): PolicyDocument | undefined {
    return this.check?.faults.length ? undefined : this.check?.written;
  }

  /** Takes over what others have changed since `seen`, so that publishing does not undo it. A rollback is meant to. */
  async catchUp(policy: Policy) {
    if (!this.isRollback) await this.#takeChanges(policy);
    this.seen = policy;
    await this.checkText();
  }

  async #takeChanges(policy: Policy) {
    const { text, faults, document } = await this.checkText();
    // The text is written anew, which would drop a mistyped field. A fault without a line is about the token's rights,
    // and the merge may be its cure.
    if (!document || faults.some(({ line }) => line)) throw new Error(t("Correct the draft’s errors, then merge."));
    const [base, theirs] = [pickSettings(this.seen.current), pickSettings(policy.current)];
    const { merged, clashes } = mergeChanges(base, pickSettings(document), theirs);
    const mergedText = await formatSettings(merged);
    if (this.text !== text) throw new Error(t("The draft was edited during the merge. Merge again."));
    this.text = mergedText;
    this.clashes = [...this.clashes.filter((path) => !clashes.includes(path)), ...clashes];
  }

  /** Returns the number of the new version. */
  async publish(document: PolicyDocument): Promise<number> {
    const version = findNewest(this.seen).version + 1;
    const content = {
      ...document,
      author: this.author.trim(),
      comment: this.comment.trim(),
      shadow: this.isShadow,
      expected_version: this.check?.takesExpectedVersion ? version : undefined,
    };
    await writeOnce(content, (id) => post("/v1/policies", { body: { ...content, id } as Body<"/v1/policies"> }));
    return version;
  }
}

/** Drafts outlive their view, so that their editor can look at other pages meanwhile. */
const drafts: Record<string, Draft | undefined> = {};

/** Returns the draft that is under way, or begins one. `start` is the version to roll back to, if any. */
export function openDraft(policy: Policy, start?: PolicyVersion): Draft {
  const key = `${policy.current.name}/${start?.version ?? ""}`;
  drafts[key] ??= new Draft(policy, start ?? policy.current);
  return drafts[key];
}

export function discardDraft(draft: Draft) {
  for (const key of Object.keys(drafts)) if (drafts[key] === draft) drafts[key] = undefined;
}
