import { get, post, type Body, type Schemas } from "$lib/api";
import { hasStatus } from "$lib/request";
import { session } from "$lib/session.svelte";
import { t, translateSentence } from "$lib/translate";
import { writeOnce } from "$lib/write";
import type { Store } from "./edit.svelte";

type Version = Schemas["Policy"]["current"];
export type Actions = NonNullable<Version["actions"]>;
export type Segment = NonNullable<Version["segments"]>["declared"][number];
export type Rule = Actions["rules"][number];
export type HoldOut = NonNullable<Actions["hold_outs"]>[number];

/** A condition's own field shows where its fault is. */
function explainFault(fault: string): string {
  const [, reason] = /^(?:when|suits): \w+ at \d+:\d+: (.*)/s.exec(fault) ?? [];
  return reason ? t("A condition is invalid: {reason}", { reason: translateSentence(reason) }) : fault;
}

/** `path` is that of the edited entry. Faults are told without it, since a position means nothing in a form. */
async function publishAfter({ name, version }: Version, section: object, comment: string, path: string) {
  const document = { name, [name]: section, author: session.caller?.name, comment };
  // The check names each fault, and leaves no dead letter for those on call.
  const check = await post("/v1/policy-checks", { body: document as Body<"/v1/policy-checks"> });
  if (check.faults?.length)
    throw new Error(check.faults.map((fault) => explainFault(fault.replaceAll(path, ""))).join("; "));
  const content = { ...document, expected_version: check.takes_expected_version ? version + 1 : undefined };
  try {
    await writeOnce(content, (id) => post("/v1/policies", { body: { ...content, id } as Body<"/v1/policies"> }));
  } catch (error) {
    if (!hasStatus(error, 409)) throw error;
    throw new Error(t("Another user published the policy at the same moment. Try again."), { cause: error });
  }
}

/** Keeps entries in one list of a policy. All else in the policy is published again as it was read. */
function createStore<T>(policy: "segments" | "actions", field: string, nameOf: (entry: T) => string): Store<T> {
  async function open(name: string) {
    const { current } = await get("/v1/policies/{name}", { name: policy });
    const section: Record<string, unknown> = { ...current[policy] };
    const entries = (section[field] ?? []) as T[];
    const stored = entries.find((each) => nameOf(each) === name);
    const at = stored ? entries.indexOf(stored) : entries.length;
    function write(entry?: T) {
      const changed = entry ? entries.toSpliced(at, 1, entry) : entries.toSpliced(at, 1);
      const comment = entry ? t("Saved “{name}”.", { name }) : t("Removed “{name}”.", { name });
      return publishAfter(current, { ...section, [field]: changed }, comment, `${field}[${at}].`);
    }
    return { stored, write };
  }
  return { nameOf, open };
}

export const segments = createStore<Segment>("segments", "declared", (each) => each.segment);
export const rules = createStore<Rule>("actions", "rules", (each) => each.rule);
export const holdOuts = createStore<HoldOut>("actions", "hold_outs", (each) => each.hold_out);

export const blankSegment: Segment = {
  segment: "",
  when: "",
  purpose: "marketing",
  medium: "",
  brand: "",
  live: false,
};
export const blankHoldOut: HoldOut = { hold_out: "", share: "0.10", actions: [] };

/** Its weights are those of the built-in welcome. */
export const blankRule: Rule = {
  rule: "",
  action: "",
  purpose: "marketing",
  on: [],
  when: "",
  about: "",
  suits: "",
  to: "customer",
  once: "trigger",
  again_us: 0,
  valid_us: 86_400e6,
  propensity: "0.20",
  context: "0.80",
  lever: "0.50",
  escalation: [],
  say: "",
  after_us: 0,
  warranty: false,
  restocked: false,
};
