<!-- @component A field that suggests the few ids which begin with what is typed, since there may be thousands. -->
<script lang="ts">
  import type { HTMLInputAttributes } from "svelte/elements";
  import { Poll } from "$lib/poll.svelte";
  import type { Suggestion } from "./suggestions";

  interface Props extends HTMLInputAttributes {
    label: string;
    value?: string;
    suggest: (prefix: string) => Promise<Suggestion[]>;
  }
  let { label, value = $bindable(""), suggest, ...attributes }: Props = $props();
  const id = $props.id();
  const suggestions = new Poll(() => suggest(value.trim()), { everyMs: 0 });
</script>

<label>
  {label}
  <input {...attributes} list={id} autocomplete="off" bind:value />
</label>
<datalist {id}>
  {#each suggestions.value ?? [] as suggestion (suggestion.id)}
    <option value={suggestion.id}>{suggestion.text}</option>
  {/each}
</datalist>
