import { post, toError, type Body, type Schemas } from "$lib/api";
import { t } from "$lib/translate";
import { writeOnce } from "$lib/write";
import { mergeChanges } from "./merge";
import type { PolicyDocument, PolicyVersion } from "./settings";

type Policy = Schemas["Policy"];

/** A shadow has a number too, and lasts only until the next publication. */
export const findNewest = (policy: Policy): PolicyVersion => policy.shadow?.policy ?? policy.current;

/** The fields that the editor sets itself, although a pasted document may have them. */
const ownFields = ["id", "version", "published", "author", "comment", "shadow", "expected_version"];

const pickSettings = (version: PolicyVersion) => ({
  name: version.name,
  [version.name]: version[version.name as keyof PolicyVersion],
});
const formatDocument = (document: unknown) => JSON.stringify(document, null, 2);

interface Check {
  text: string;
  faults: string[];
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

  constructor(policy: Policy, start: PolicyVersion) {
    this.isRollback = start.version !== policy.current.version;
    this.seen = $state.raw(policy);
    this.text = formatDocument(pickSettings(start));
    if (this.isRollback) this.comment = t("Back to version {version}", { version: start.version });
  }

  /** Also takes the whole output of `anabranch policy get -o json`. */
  #parseText(): PolicyDocument {
    let parsed;
    try {
      parsed = JSON.parse(this.text);
    } catch (error) {
      throw new Error(t("The draft is not valid JSON: {reason}", { reason: toError(error).message }), { cause: error });
    }
    const document = parsed?.current ?? parsed;
    const { name } = this.seen.current;
    if (document?.name !== name) throw new Error(t("The draft’s field “name” must be “{name}”.", { name }));
    return Object.fromEntries(
      Object.entries(document).filter(([field]) => !ownFields.includes(field)),
    ) as PolicyDocument;
  }

  async checkText() {
    const { text } = this;
    const answer = await post("/v1/policy-checks", { body: this.#parseText() as Body<"/v1/policy-checks"> });
    this.#check = {
      text,
      faults: answer.faults ?? [],
      document: answer.policy as PolicyDocument | undefined,
      takesExpectedVersion: answer.takes_expected_version,
    };
  }

  /** The draft, if the node has found no fault in it. */
  get document(): PolicyDocument | undefined {
    return this.check?.faults.length ? undefined : this.check && this.#parseText();
  }

  /** Takes over what others have changed since `seen`, so that publishing does not undo it. A rollback is meant to. */
  async catchUp(policy: Policy) {
    if (!this.isRollback) this.#takeChanges(policy);
    this.seen = policy;
    await this.checkText();
  }

  #takeChanges(policy: Policy) {
    const [base, theirs] = [pickSettings(this.seen.current), pickSettings(policy.current)];
    const { merged, clashes } = mergeChanges(base, this.#parseText(), theirs);
    this.text = formatDocument(merged);
    this.clashes = [...this.clashes.filter((path) => !clashes.includes(path)), ...clashes];
  }

  /** Returns the number of the new version. */
  async publish(): Promise<number> {
    const version = findNewest(this.seen).version + 1;
    const content = {
      ...this.#parseText(),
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
