<script lang="ts">
  import GlobeIcon from "@lucide/svelte/icons/globe";
  import StoreIcon from "@lucide/svelte/icons/store";
  import WarehouseIcon from "@lucide/svelte/icons/warehouse";
  import { linkTo } from "$lib/address";
  import { nameLocation } from "$lib/names";
  import { t } from "$lib/translate";
  import { nameCode } from "$lib/words";
  import type { Site } from "./layout";

  interface Props {
    pin: Site & { x: number; y: number };
    taken: number;
    served: number;
    onpoint: (isPointed: boolean) => void;
  }
  let { pin, taken, served, onpoint }: Props = $props();
  const name = $derived(nameLocation(pin.location));
  const place = $derived(
    [name === pin.location ? name : `${name} (${pin.location})`, pin.city].filter(Boolean).join(", "),
  );
  const Symbol = $derived({ warehouse: WarehouseIcon, web: GlobeIcon }[pin.kind] ?? StoreIcon);
</script>

<a
  href={linkTo("places", pin.location)}
  title={t("{place}: {taken} ordered here, {served} fulfilled from here", { place, taken, served })}
  style:left="{pin.x}px"
  style:top="{pin.y}px"
  onpointerenter={() => onpoint(true)}
  onpointerleave={() => onpoint(false)}
  onfocus={() => onpoint(true)}
  onblur={() => onpoint(false)}
>
  <span data-tone={served ? "good" : taken ? "info" : "neutral"}><Symbol size={16} /></span>
  <strong>{name}</strong>
  <small class="figures">
    {served
      ? t("{served} fulfilled", { served })
      : taken
        ? t("{taken} ordered", { taken })
        : pin.city || nameCode(pin.kind)}
  </small>
</a>

<style>
  a {
    position: absolute;
    display: grid;
    grid-template-columns: auto minmax(0, 1fr);
    align-items: center;
    column-gap: 7px;
    width: 138px;
    padding: 6px;
    translate: -50% -50%;
    border: 1px solid var(--line-strong);
    border-radius: var(--radius);
    background: var(--surface);
    color: var(--text);
    box-shadow: var(--shadow);
    line-height: 1.25;
    text-decoration: none;
  }
  a:hover {
    border-color: var(--accent);
  }
  span {
    display: grid;
    grid-row: span 2;
    padding: 7px;
    border-radius: var(--radius-small);
    background: var(--tone-soft);
    color: var(--tone);
  }
  strong,
  small {
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: nowrap;
  }
  /* A name is often longer than an id, so it may take two lines. */
  strong {
    display: -webkit-box;
    -webkit-box-orient: vertical;
    -webkit-line-clamp: 2;
    line-clamp: 2;
    font-size: var(--text-small);
    line-height: 1.15;
    white-space: normal;
    overflow-wrap: anywhere;
  }
</style>
