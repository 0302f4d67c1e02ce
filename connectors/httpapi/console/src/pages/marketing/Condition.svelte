<!--
@component A condition, in the builder or as an expression. While somebody edits, it says what is wrong or how many
customers match. Only an edit changes the text: opening it or switching views does not.
-->
<script lang="ts">
  import { getAbortSignal, untrack } from "svelte";
  import { post, type Schemas } from "$lib/api";
  import { Poll } from "$lib/poll.svelte";
  import { findTranslation, t } from "$lib/translate";
  import Failure from "$ui/Failure.svelte";
  import { type Comparisons, createComparison, formatCondition, parseCondition, type Variable } from "./comparisons";
  import ConditionBuilder from "./ConditionBuilder.svelte";
  import Verdict from "./Verdict.svelte";

  type Draft = Schemas["ConditionDraft"];
  interface Props {
    label: string;
    value: string;
    use: Draft["use"];
    variables: Variable[];
    consent?: Pick<Draft, "purpose" | "medium" | "brand">;
  }
  let { label, value = $bindable(), use, variables, consent }: Props = $props();
  const id = $props.id();
  let root: HTMLElement;
  let field = $state<HTMLTextAreaElement>();

  const parsed = $derived(parseCondition(value, variables));
  /** What the builder shows, including unfinished rows. It is undefined in the expression view. */
  let built = $state.raw(untrack(() => parsed && keepOneRow(parsed)));
  // The builder's text fails to parse only while a number is missing or not whole.
  const isUnfinished = $derived(built && (!parsed || built.rows.some((row) => !row.field)));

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

  /** A segment needs a condition. */
  function keepOneRow(comparisons: Comparisons): Comparisons {
    return use === "segment" && !comparisons.rows.length ? { ...comparisons, rows: [createComparison()] } : comparisons;
  }

  /** The event lets the form drop a fault that was about the old text, also if a button has changed the text. */
  function replaceText(text: string) {
    value = text;
    root.dispatchEvent(new Event("input", { bubbles: true }));
  }

  function changeBuilt(comparisons: Comparisons) {
    built = keepOneRow(comparisons);
    replaceText(formatCondition(built, variables));
  }

  function switchView() {
    built = built ? undefined : parsed && keepOneRow(parsed);
  }

  function applySuggestion(suggestion: string) {
    replaceText(suggestion);
    field?.focus();
  }

  function writeExample({ name, kind }: Variable): string {
    return { number: `${name} > 0`, text: `${name} == ""`, texts: `"" in ${name}`, flag: name }[kind];
  }

  function appendChosen({ currentTarget: select }: { currentTarget: HTMLSelectElement }) {
    if (!field) return;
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

<section class="condition" aria-labelledby="{id}-label" bind:this={root}>
  <div class="inline spread">
    <span id="{id}-label" class="label">{label}</span>
    <button type="button" class="quiet" disabled={!built && !parsed} onclick={switchView}>
      {built ? t("Edit as expression") : t("Edit in the builder")}
    </button>
  </div>
  {#if built}
    <ConditionBuilder comparisons={built} {variables} onchange={changeBuilt} />
  {:else}
    <textarea
      rows="2"
      spellcheck="false"
      autocapitalize="off"
      required={use === "segment"}
      aria-label={t("Expression")}
      aria-invalid={Boolean(check.value?.fault)}
      aria-describedby="{id}-verdict"
      bind:this={field}
      bind:value></textarea>
    <div class="tools">
      <select aria-label={t("Add a variable")} onchange={appendChosen}>
        <option value="">{t("Add a variable")}</option>
        {#each variables as variable (variable.name)}
          <option value={writeExample(variable)}>{variable.name} {findTranslation(`code:${variable.name}`)}</option>
        {/each}
      </select>
      <small>
        {#if !parsed && check.value && !check.value.fault}
          {t("The builder can’t show this condition. It shows simple comparisons of which all or any must apply.")}
        {:else}
          {t("Compare with ==, !=, < or >, and put texts in quotes. Join with && for “and”, or || for “or”.")}
        {/if}
      </small>
    </div>
  {/if}
  <div id="{id}-verdict" class={{ counted: use !== "item" }} aria-live="polite">
    {#if isUnfinished}<small>{t("Each comparison needs a field and a value. Numbers must be whole.")}</small>
    {:else if check.error}<Failure error={check.error} retry={check.refresh} />
    {:else if check.value}<Verdict check={check.value} isRule={use === "rule"} onaccept={applySuggestion} />
    {:else}<small>{t("Checking…")}</small>{/if}
  </div>
</section>

<style>
  .condition {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: 6px;
  }
  .label {
    color: var(--muted);
    font-size: var(--text-small);
    font-weight: 500;
  }
  button.quiet:enabled {
    color: var(--accent);
  }
  .tools {
    display: grid;
    grid-template-columns: 150px minmax(0, 1fr);
    align-items: start;
    gap: 8px;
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
