<!-- @component An entry of a timeline, which is an ordered list. -->
<script lang="ts">
  import type { Snippet } from "svelte";
  import type { Tone } from "$lib/words";
  import Time from "./Time.svelte";

  let {
    title,
    at,
    tone = "neutral",
    children,
  }: { title: string; at: string | null; tone?: Tone; children?: Snippet } = $props();
</script>

<li data-tone={tone}>
  <div class="inline spread">
    <strong>{title}</strong>
    <small><Time {at} /></small>
  </div>
  <div class="inline muted">{@render children?.()}</div>
</li>

<style>
  li {
    position: relative;
    padding: 0 0 var(--gap) 24px;
  }
  li:last-child {
    padding-bottom: 0;
  }
  li::before {
    content: "";
    position: absolute;
    top: 6px;
    left: 2px;
    width: 9px;
    height: 9px;
    border-radius: 50%;
    background: var(--tone);
    box-shadow: 0 0 0 3px var(--tone-soft);
  }
  li:not(:last-child)::after {
    content: "";
    position: absolute;
    inset: 21px auto 0 6px;
    width: 1px;
    background: var(--line-strong);
  }
</style>
