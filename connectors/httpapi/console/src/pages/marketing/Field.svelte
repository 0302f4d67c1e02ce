<!-- @component A field for a value that is no text. Until somebody types, the value stays exactly as it was. -->
<script lang="ts" generics="T">
  import { untrack } from "svelte";
  import type { HTMLInputAttributes } from "svelte/elements";
  import type { Notation } from "./notations";

  interface Props extends HTMLInputAttributes {
    label: string;
    notation: Notation<T>;
    value: T;
  }
  let { label, notation, value = $bindable(), ...attributes }: Props = $props();
  const defaultValue = untrack(() => notation.format(value));
</script>

<label>
  {label}
  <input
    {...notation.attributes}
    {...attributes}
    {defaultValue}
    oninput={(event) => (value = notation.parse(event.currentTarget.value))}
  />
</label>
