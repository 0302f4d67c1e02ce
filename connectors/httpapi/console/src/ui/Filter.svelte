<!-- @component A field whose value is a parameter of the address. With `codes` it is a choice. -->
<script lang="ts">
  import { route } from "$lib/route.svelte";
  import { reportOutcome } from "$lib/toast.svelte";
  import { t } from "$lib/translate";
  import { nameCode } from "$lib/words";

  interface Props {
    name: string;
    label: string;
    codes?: readonly string[];
    nameChoice?: (code: string) => string;
    suggestions?: string[];
    /** What a person reads in place of a value or a suggestion. */
    nameValue?: (value: string) => string;
    /** Returns the value that an entered text stands for. */
    resolveValue?: (text: string) => Promise<string>;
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
    nameValue = (value) => value,
    resolveValue,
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
    const text = event.currentTarget.value.trim();
    const openValue = (chosen: string) => route.open(route.linkWith({ [name]: chosen }));
    if (!text || !resolveValue) return openValue(text);
    const { hash } = route;
    void reportOutcome(async () => {
      const chosen = await resolveValue(text);
      if (route.hash.split("?")[0] === hash.split("?")[0]) openValue(chosen); // unless the person has left the page
      return "";
    });
  }
</script>

<label>
  {label}{#if codes}<select {value} {onchange}>
      <option value="">{unset}</option>
      {#each codes as code (code)}<option value={code}>{nameChoice(code)}</option>{/each}
    </select>
  {:else}<input
      {type}
      value={nameValue(value)}
      {onchange}
      onfocus={reportText}
      oninput={reportText}
      placeholder={unset}
      list={suggestions && id}
    />{/if}
</label>
{#if suggestions}<datalist {id}>
    {#each suggestions as suggestion (suggestion)}<option value={suggestion}>{nameValue(suggestion)}</option>{/each}
  </datalist>{/if}
