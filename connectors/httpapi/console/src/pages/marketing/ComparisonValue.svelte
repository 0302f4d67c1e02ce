<!-- @component One value of a comparison, in a control that fits the variable. -->
<script lang="ts">
  import { Poll } from "$lib/poll.svelte";
  import { t } from "$lib/translate";
  import { nameCode } from "$lib/words";
  import { suggestPlaces } from "../orders/suggestions";
  import type { Variable } from "./comparisons";

  interface Props {
    variable: Variable;
    value: string;
    /** The value is only a part of a text, so the known values do not apply. */
    isPart: boolean;
    onchange: (value: string) => void;
  }
  let { variable, value, isPart, onchange }: Props = $props();
  const id = $props.id();
  const known = $derived(isPart ? [] : (variable.values ?? []));
  const places = new Poll(async () => (variable.list === "locations" && !isPart ? suggestPlaces(value) : []), {
    everyMs: 0,
    lingers: true,
  });

  /** A value such as life_stage:parent is the user's own, and is shown as it is. */
  const nameValue = (code: string) => (code.includes(":") ? code : nameCode(code));

  function nameOption(code: string): string {
    if (known.includes(code)) return nameValue(code);
    return code ? t("{value} (unknown value)", { value: code }) : t("(empty)");
  }

  /** A number field also accepts spellings such as 1e3 and 5.0, which a condition does not. */
  function readInteger({ value: typed, valueAsNumber }: HTMLInputElement): string {
    return Number.isSafeInteger(valueAsNumber) ? String(valueAsNumber) : typed;
  }
</script>

{#if variable.kind === "number"}
  <input
    type="number"
    step="1"
    required
    aria-label={t("Value to compare")}
    {value}
    oninput={(event) => onchange(readInteger(event.currentTarget))}
  />
{:else if known.length && !variable.open}
  <select aria-label={t("Value to compare")} bind:value={() => value, onchange}>
    {#each new Set([...known, value]) as code (code)}<option value={code}>{nameOption(code)}</option>{/each}
  </select>
{:else}
  <input
    aria-label={t("Value to compare")}
    placeholder={t("(empty)")}
    list={id}
    autocomplete="off"
    autocapitalize="off"
    bind:value={() => value, onchange}
  />
  <datalist {id}>
    {#each known as code (code)}<option value={code}>{nameValue(code)}</option>{/each}
    {#each places.value ?? [] as place (place.id)}<option value={place.id}>{place.text}</option>{/each}
  </datalist>
{/if}

<style>
  input,
  select {
    flex: 1;
    width: 100%;
    min-width: 0;
  }
</style>
