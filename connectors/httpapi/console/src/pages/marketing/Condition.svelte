<!-- @component The field of a condition. While somebody types, it says what is wrong or how many customers match. -->
<script lang="ts">
  import { getAbortSignal } from "svelte";
  import { post, type Schemas } from "$lib/api";
  import { Poll } from "$lib/poll.svelte";
  import { findTranslation, t } from "$lib/translate";
  import Failure from "$ui/Failure.svelte";
  import Verdict from "./Verdict.svelte";

  type Draft = Schemas["ConditionDraft"];
  interface Props {
    label: string;
    value: string;
    use: Draft["use"];
    terms?: Schemas["ConditionTerms"];
    consent?: Pick<Draft, "purpose" | "medium" | "brand">;
  }
  let { label, value = $bindable(), use, terms, consent }: Props = $props();
  const id = $props.id();
  let field: HTMLTextAreaElement;

  const typingPauseMs = 300;
  const question = $derived({ body: { use, when: value, ...consent }, superseded: getAbortSignal() });
  const check = new Poll(checkAfterPause, { everyMs: 0 });

  async function checkAfterPause(): Promise<Schemas["ConditionCheck"]> {
    const { body, superseded } = question;
    if (!body.when && body.use !== "rule") return {};
    await new Promise((resolve) => setTimeout(resolve, typingPauseMs));
    superseded.throwIfAborted();
    return post("/v1/condition-checks", { body });
  }

  function writeExample({ name, kind }: Schemas["ConditionVariable"]): string {
    return { number: `${name} > 0`, text: `${name} == ""`, texts: `"" in ${name}`, flag: name }[kind];
  }

  function appendChosen({ currentTarget: select }: { currentTarget: HTMLSelectElement }) {
    const example = select.value;
    const needsAnd = !/(^|[&|(!])\s*$/.test(value);
    const before = needsAnd ? `${value.trimEnd()} && ` : value;
    value = field.value = before + example;
    select.value = "";
    const caret = example.includes('"') ? value.lastIndexOf('"') : value.length;
    field.focus();
    field.setSelectionRange(caret, caret);
  }
</script>

<div class="condition">
  <div class="inline spread">
    <label for={id}>{label}</label>
    <select aria-label={t("Add a variable")} onchange={appendChosen}>
      <option value="">{t("Add a variable")}</option>
      {#each terms?.variables[use] ?? [] as variable (variable.name)}
        <option value={writeExample(variable)}>{variable.name} {findTranslation(`code:${variable.name}`)}</option>
      {/each}
    </select>
  </div>
  <textarea
    {id}
    rows="2"
    spellcheck="false"
    autocapitalize="off"
    required={use === "segment"}
    aria-invalid={Boolean(check.value?.fault)}
    aria-describedby="{id}-verdict"
    bind:this={field}
    bind:value></textarea>
  <div id="{id}-verdict" class={{ counted: use !== "item" }} aria-live="polite">
    {#if check.error}<Failure error={check.error} retry={check.refresh} />
    {:else if check.value}<Verdict check={check.value} isRule={use === "rule"} />
    {:else}<small>{t("Checking…")}</small>{/if}
  </div>
</div>

<style>
  .condition {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: 6px;
  }
  .inline {
    align-items: end;
  }
  select {
    width: 170px;
  }
  textarea {
    font-family: ui-monospace, monospace;
    resize: vertical;
  }
  /* The form must not jump with each key. */
  .counted {
    display: grid;
    min-height: 96px;
    border-radius: var(--radius);
    background: var(--sunken);
  }
  .counted > :global(small) {
    padding: 12px var(--gap);
  }
</style>
