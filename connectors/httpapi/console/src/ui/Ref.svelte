<!--
@component One or more ids, as links if the token may follow them. An item has its name beside it.
A location or an employee is shown by name, with the id in its tooltip.
-->
<script lang="ts">
  import { nameLocation, nameStaff } from "$lib/names";
  import { nameProduct } from "$lib/products";
  import { type RefKind, findLink, shortenId } from "$lib/references";

  let {
    kind,
    id,
    text,
    query = "",
  }: { kind: RefKind; id: string | string[]; text?: string; query?: string } = $props();
  const ids = $derived([...new Set([id].flat())].filter(Boolean));
  const isNamed = $derived(kind === "item" && text === undefined);
  const namers: Partial<Record<RefKind, (id: string) => string>> = {
    place: nameLocation,
    staff: nameStaff,
    agent: nameStaff,
  };
  const labels = $derived(ids.map((each) => namers[kind]?.(each) ?? each));
  const hasLabels = $derived(text === undefined && labels.some((label, index) => label !== ids[index]));
  const names = $derived(isNamed ? ids.map(nameProduct).filter(Boolean) : hasLabels ? labels : []);
</script>

<span
  class={["ids", { labels: hasLabels }]}
  data-ids={ids.length ? (text ?? ids.join(", ")) : "–"}
  data-names={names.join("; ")}
>
  {#each ids as each, index (each)}
    {const href = $derived(findLink(kind, each))}
    {const label = $derived(labels[index] ?? each)}
    <svelte:element
      this={href ? "a" : "span"}
      href={href && href + query}
      title={label === each ? each : `${label} (${each})`}
    >
      {text ?? shortenId(label)}
    </svelte:element>
    {#if isNamed && nameProduct(each)}<span class="name">{nameProduct(each)}</span>{/if}
  {:else}<span class="muted">–</span>{/each}
</span>

<style>
  .ids {
    display: inline-flex;
    flex-wrap: wrap;
    gap: 0 10px;
    max-width: 100%;
  }
  .ids > * {
    overflow: hidden;
    max-width: 32ch;
    text-overflow: ellipsis;
    white-space: nowrap;
  }
  /* Names have blanks, so a gap alone would not separate them. */
  .labels > :not(:last-child)::after {
    content: ",";
  }
  .labels {
    column-gap: 5px;
  }
  .ids > .name {
    max-width: 48ch;
    font-weight: 400;
    overflow-wrap: anywhere;
    white-space: normal;
  }
</style>
