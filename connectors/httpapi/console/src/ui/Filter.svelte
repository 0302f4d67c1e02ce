<!-- @component A field whose value is a parameter of the address. With `codes` it is a choice. -->
<script lang="ts">
  import { route } from "$lib/route.svelte";
  import { t } from "$lib/translate";
  import { nameCode } from "$lib/words";

  interface Props {
    name: string;
    label: string;
    codes?: readonly string[];
    nameChoice?: (code: string) => string;
    suggestions?: string[];
    unset?: string;
    type?: "search" | "date";
    /** Gets the text when the field is entered, and after each key. */
    ontype?: (text: string) => void;
  }
  let {
    name,
    label,
    codes,
    nameChoice = nameCode,
    suggestions,
    unset = t("Any"),
    type = "search",
    ontype,
  }: Props = $props();
  const id = $props.id();
  const value = $derived(route.query[name] ?? "");

  function reportText(event: { currentTarget: { value: string } }) {
    ontype?.(event.currentTarget.value.trim());
  }

  function onchange(event: { currentTarget: { value: string } }) {
    route.open(route.linkWith({ [name]: event.currentTarget.value.trim() }));
  }
</script>

<label>
  {label}{#if codes}<select {value} {onchange}>
      <option value="">{unset}</option>
      {#each codes as code (code)}<option value={code}>{nameChoice(code)}</option>{/each}
    </select>
  {:else}<input
      {type}
      {value}
      {onchange}
      onfocus={reportText}
      oninput={reportText}
      placeholder={unset}
      list={suggestions && id}
    />{/if}
</label>
{#if suggestions}<datalist {id}>
    {#each suggestions as suggestion (suggestion)}<option value={suggestion}></option>{/each}
  </datalist>{/if}
