<!-- @component A choice of several codes out of many. -->
<script lang="ts">
  import XIcon from "@lucide/svelte/icons/x";
  import { t } from "$lib/translate";
  import { nameCode } from "$lib/words";

  interface Props {
    label: string;
    value: string[];
    codes?: string[] | null;
    /** What it means to choose none. Without it, one is required. */
    unset?: string;
  }
  let { label, value = $bindable(), codes, unset }: Props = $props();

  function addChosen({ currentTarget: select }: { currentTarget: HTMLSelectElement }) {
    value = [...value, select.value];
    select.value = "";
  }
</script>

<div class="inline">
  <label>
    {label}
    <select required={!unset && !value.length} onchange={addChosen}>
      <option value="">{unset && !value.length ? unset : t("Add…")}</option>
      {#each new Set(codes) as code (code)}<option value={code} disabled={value.includes(code)}>
          {nameCode(code)}
        </option>{/each}
    </select>
  </label>
  {#each new Set(value) as code (code)}
    <button
      type="button"
      aria-label={t("Remove {name}", { name: nameCode(code) })}
      onclick={() => (value = value.filter((each) => each !== code))}
    >
      {nameCode(code)}<XIcon size={14} />
    </button>
  {/each}
</div>

<style>
  div {
    align-items: end;
  }
  button {
    border-color: transparent;
    background: var(--accent-soft);
  }
</style>
