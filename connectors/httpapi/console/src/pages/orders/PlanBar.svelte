<script lang="ts">
  import { formatMoney, formatQuantity, formatRounded } from "$lib/format";
  import { t } from "$lib/translate";
  import Badge from "$ui/Badge.svelte";
  import Bar from "$ui/Bar.svelte";
  import Legend from "$ui/Legend.svelte";
  import Ref from "$ui/Ref.svelte";
  import { type Decision, listTerms } from "./reasons";

  interface Props {
    plan: Decision["plans"][number];
    rank: number;
    decision: Decision;
    scale: number;
  }
  let { plan, rank, decision, scale }: Props = $props();
  const currency = $derived(decision.cost.currency);
  const chosen = $derived(rank === 0 && !decision.failed);
  const extra = $derived(Number(plan.total) - Number(decision.plans[0]?.total));
  const metres = $derived(decision.places.find((place) => place.location === plan.locations[0])?.metres ?? 0);
  const parts = $derived(
    plan.terms
      ? listTerms(plan.terms, currency)
      : [{ name: t("All costs"), size: Number(plan.total), text: formatMoney(plan.total, currency) }],
  );
</script>

<li class={{ chosen }}>
  <div class="inline spread">
    <div class="inline">
      <Ref kind="place" id={plan.locations} />
      {#if plan.locations.length > 1}<small>
          {t("{count, number} parcels", { count: plan.locations.length })}
        </small>{:else if metres > 0}<small>
          {t("{distance} km away", { distance: formatRounded(metres / 1000) })}
        </small>{/if}
      {#if chosen}<Badge tone="good" text={t("Chosen")} />{/if}
      {#if plan.unfilled}<Badge
          tone="warn"
          text={t("{quantity} short", { quantity: formatQuantity(plan.unfilled, decision.decimals) })}
        />{/if}
    </div>
    <div class="inline figures">
      {#if extra > 0}<small>+{extra < 0.01 ? formatRounded(extra) : formatMoney(extra, currency)}</small>{/if}
      <strong>{formatMoney(plan.total, currency)}</strong>
    </div>
  </div>
  <Bar {parts} {scale} thick /><Legend
    names={parts.map((part) => (Math.abs(part.size) >= 0.005 ? `${part.name} ${part.text}` : ""))}
  />
</li>

<style>
  li {
    display: grid;
    gap: 5px;
    padding: 10px 12px;
    border-radius: var(--radius-small);
  }
  .chosen {
    background: color-mix(in srgb, var(--good-soft) 45%, var(--surface));
    box-shadow: inset 0 0 0 1px color-mix(in srgb, var(--good) 40%, transparent);
  }
</style>
