<!-- @component A draft's text with line numbers, and its faults. A fault leads to its line. -->
<script lang="ts">
  import { t, translateSentence } from "$lib/translate";
  import Notice from "$ui/Notice.svelte";
  import type { Fault } from "./draft.svelte";

  let { text = $bindable(), faults }: { text: string; faults: Fault[] } = $props();
  const id = $props.id();
  const lines = $derived(text.split("\n"));
  let field: HTMLTextAreaElement;
  let scrollTop = $state(0);

  function selectLine(line: number) {
    const start = lines.slice(0, line - 1).reduce((sum, each) => sum + each.length + 1, 0);
    field.focus();
    field.setSelectionRange(start, start + (lines[line - 1]?.length ?? 0));
    const lineHeight = parseFloat(getComputedStyle(field).lineHeight);
    field.scrollTo(0, line * lineHeight - field.clientHeight / 2);
  }
</script>

<div class="field">
  <label for={id}>{t("Policy as YAML")}</label>
  <div class="source">
    <div class="numbers" aria-hidden="true">
      <div style:translate="0 {-scrollTop}px">
        {#each lines.keys() as index (index)}
          <div class={{ faulty: faults.some(({ line }) => line === index + 1) }}>{index + 1}</div>
        {/each}
      </div>
    </div>
    <textarea
      {id}
      bind:this={field}
      bind:value={text}
      onscroll={() => (scrollTop = field.scrollTop)}
      aria-describedby="{id}-hint"
      aria-invalid={faults.length > 0}
      rows="26"
      spellcheck="false"
      autocapitalize="off"></textarea>
  </div>
  <small id="{id}-hint">{t("Write durations with units, such as 14d, 1h30m or 45s.")}</small>
</div>
{#if faults.length}
  <Notice
    tone="bad"
    title={t("{count, plural, one {The draft has # error} other {The draft has # errors}}", { count: faults.length })}
  >
    <ul>
      {#each faults as { line, message }, index (index)}
        <li>
          {#if line}
            <button type="button" onclick={() => selectLine(line)}>{t("Line {line}", { line: String(line) })}</button>
          {/if}
          <span>{translateSentence(message)}</span>
        </li>
      {/each}
    </ul>
  </Notice>
{/if}

<style>
  .field {
    display: grid;
    gap: 4px;
  }
  .source {
    position: relative;
  }
  textarea,
  .numbers {
    font-family: ui-monospace, monospace;
    line-height: 20px;
  }
  /* Lines do not wrap, so that each stays beside its number. */
  textarea {
    display: block;
    width: 100%;
    padding: 8px 10px 8px 52px;
    white-space: pre;
    resize: vertical;
  }
  .numbers {
    position: absolute;
    inset: 1px auto 1px 1px;
    width: 42px;
    padding-top: 8px;
    overflow: hidden;
    border-radius: var(--radius-small) 0 0 var(--radius-small);
    background: var(--sunken);
    color: var(--muted);
    font-size: var(--text-small);
    text-align: right;
    user-select: none;
  }
  .numbers div div {
    padding-right: 6px;
  }
  .faulty {
    background: var(--bad-soft);
    color: var(--bad);
    font-weight: 700;
  }
  li {
    display: flex;
    align-items: baseline;
    gap: 8px;
    margin-top: 6px;
    overflow-wrap: anywhere;
  }
  button {
    flex: none;
  }
</style>
