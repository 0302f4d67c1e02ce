<!-- @component The orders of a run, each with its result. Those that need attention come first. -->
<script lang="ts">
  import { t } from "$lib/translate";
  import Badge from "$ui/Badge.svelte";
  import type { BulkRun } from "./bulk.svelte";

  let { run }: { run: BulkRun } = $props();
  const groups = $derived(
    (
      [
        { outcome: "unknown", tone: "warn", name: t("Not confirmed") },
        { outcome: "failed", tone: "bad", name: t("Not changed") },
        { outcome: undefined, tone: "neutral", name: t("Not tried yet") },
        { outcome: "done", tone: "good", name: t("Succeeded") },
      ] as const
    ).map((group) => ({
      ...group,
      orders: run.orders.filter((order) => run.results.get(order)?.outcome === group.outcome),
    })),
  );
  const total = $derived(run.orders.length);
  const hasBegun = $derived(run.results.size > 0 || run.state !== "idle");
</script>

<div class="inline spread">
  <strong role="status">
    {hasBegun
      ? t("{done, number} of {total, number} changed", { done: total - run.remaining.length, total })
      : t("Selected orders")}
  </strong>
  {#if run.state !== "idle"}
    <button type="button" disabled={run.state === "stopping"} onclick={() => run.stop()}>{t("Stop")}</button>
  {/if}
</div>
{#if groups[0]?.orders.length}
  <p>{t("An unconfirmed order may have been changed. It is safe to retry the same action within 10 minutes.")}</p>
{/if}
<!-- svelte-ignore a11y_no_noninteractive_tabindex (a keyboard must be able to scroll it) -->
<ul tabindex="0" aria-label={t("Selected orders")}>
  {#each groups as { tone, name, orders } (name)}
    {#each orders as order (order)}
      <li>
        <strong>{order}</strong>
        {#if hasBegun}<Badge {tone} text={name} />{/if}
        {#if run.results.has(order)}<small>{run.results.get(order)?.text}</small>{/if}
      </li>
    {/each}
  {/each}
</ul>

<style>
  ul {
    overflow-y: auto;
    max-height: 280px;
    border: 1px solid var(--line);
    border-radius: var(--radius);
  }
  li {
    display: grid;
    grid-template-columns: minmax(0, 1fr) auto;
    gap: 2px 10px;
    padding: 6px 10px;
    overflow-wrap: anywhere;
  }
  li + li {
    border-top: 1px solid var(--line);
  }
  small {
    grid-column: 1 / -1;
  }
</style>
