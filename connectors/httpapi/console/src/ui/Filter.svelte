<!-- @component A field whose value is a parameter of the address. With `codes` it is a choice. -->
<script lang="ts">
  import { route } from "$lib/route.svelte";
  import { nameCode } from "$lib/words";

  interface Props {
    name: string;
    label: string;
    codes?: readonly string[];
    suggestions?: string[];
    unset?: string;
    type?: "search" | "date";
  }
  let { name, label, codes, suggestions, unset = "Any", type = "search" }: Props = $props();
  const id = $props.id();
  const value = $derived(route.query[name] ?? "");

  function onchange(event: { currentTarget: { value: string } }) {
    route.open(route.linkWith({ [name]: event.currentTarget.value.trim() }));
  }
</script>

<label>
  {label}{#if codes}<select {value} {onchange}>
      <option value="">{unset}</option>
      {#each codes as code (code)}<option value={code}>{nameCode(code)}</option>{/each}
    </select>
  {:else}<input {type} {value} {onchange} placeholder={unset} list={suggestions && id} />{/if}
</label>
{#if suggestions}<datalist {id}>
    {#each suggestions as suggestion (suggestion)}<option value={suggestion}></option>{/each}
  </datalist>{/if}
