<!-- @component A choice of codes. It also offers a stored value that is none of them. -->
<script lang="ts">
  import { nameCode } from "$lib/words";

  interface Props {
    label: string;
    value: string;
    codes?: string[] | null;
    /** Words for codes that mean something else elsewhere. */
    names?: Record<string, string>;
    /** The words for choosing nothing, if that is allowed. */
    unset?: string;
  }
  let { label, value = $bindable(), codes, names, unset }: Props = $props();
</script>

<label>
  {label}
  <select bind:value>
    {#if unset}<option value="">{unset}</option>{/if}
    {#each new Set([...(codes ?? []), value].filter(Boolean)) as code (code)}<option value={code}>
        {names?.[code] ?? nameCode(code)}
      </option>{/each}
  </select>
</label>
