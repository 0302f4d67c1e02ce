<script lang="ts">
  import { t } from "$lib/translate";
  import PlacePin from "./PlacePin.svelte";
  import type { FeedEntry, Flow } from "./feed.svelte";
  import { type Site, drawCurve, layOutPlaces } from "./layout";

  let { places, flows, moving }: { places: Site[]; flows: Flow[]; moving: FeedEntry[] } = $props();
  let width = $state(0);
  let pointed = $state("");
  const { pins, height, bandHeight } = $derived(layOutPlaces(places, width));

  function listCurves(flow: Flow): string[] {
    const from = pins.get(flow.location);
    return flow.served_by.flatMap((place) => {
      const to = pins.get(place);
      const isShown = !pointed || pointed === place || pointed === flow.location;
      return from && to && from !== to && isShown ? [drawCurve(from, to)] : [];
    });
  }

  const curves = $derived(flows.flatMap(listCurves));
  const weighCurve = (curve: string) => 1 + Math.min(5, curves.filter((each) => each === curve).length / 3);
</script>

<div class="plan" bind:clientWidth={width} style:height="{height}px">
  {#if bandHeight}<small style:height="{bandHeight}px">{t("Online, or without coordinates")}</small>{/if}
  <svg {width} {height} aria-hidden="true">
    {#each new Set(curves) as curve (curve)}<path d={curve} stroke-width={weighCurve(curve)} />{/each}
  </svg>
  {#each moving as entry (entry.id)}{#each listCurves(entry) as curve (curve)}<span
        style:offset-path={`path("${curve}")`}
      ></span>{/each}{/each}
  {#each pins as [name, pin] (name)}<PlacePin
      {pin}
      taken={flows.filter((flow) => flow.location === name).length}
      served={flows.filter((flow) => flow.served_by.includes(name)).length}
      onpoint={(isPointed) => (pointed = isPointed ? name : "")}
    />{/each}
</div>

<style>
  .plan {
    position: relative;
    contain: strict;
    background: radial-gradient(var(--line) 1px, transparent 1.4px) 0 0 / 16px 16px;
  }
  small {
    position: absolute;
    inset: auto 0 0;
    align-content: end;
    padding: 8px var(--gap);
    border-top: 1px dashed var(--line-strong);
    background: var(--page);
    text-align: center;
  }
  svg {
    position: absolute;
    fill: none;
    stroke: var(--series-0);
    stroke-opacity: 0.55;
  }
  span {
    position: absolute;
    width: 9px;
    height: 9px;
    border-radius: 50%;
    background: var(--accent);
    box-shadow: 0 0 0 4px color-mix(in srgb, var(--accent) 22%, transparent);
    opacity: 0;
    animation: travel 2s ease-in-out;
    will-change: transform;
  }
  @keyframes travel {
    from {
      offset-distance: 0%;
      opacity: 1;
    }
    to {
      offset-distance: 100%;
      opacity: 1;
    }
  }
</style>
