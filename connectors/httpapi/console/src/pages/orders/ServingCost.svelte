<!-- @component One side of a preview: the cost, its terms and the places. -->
<script lang="ts">
  import { formatMoney, sumBy } from "$lib/format";
  import { nameLocation } from "$lib/names";
  import { t } from "$lib/translate";
  import Badge from "$ui/Badge.svelte";
  import { termNames } from "./reasons";
  import { type Serving, sumCost } from "./serving";

  interface Props {
    title: string;
    serving?: Serving;
    currency: string;
    /** What the cost is compared with. */
    before?: Serving;
  }
  let { title, serving, currency, before }: Props = $props();
  const decisions = $derived(serving?.decisions);
  const extra = $derived(decisions && before?.decisions ? sumCost(decisions) - sumCost(before.decisions) : undefined);
  const terms = $derived(
    termNames
      .map(([term, name]) => ({ name, amount: sumBy(decisions ?? [], ({ cost }) => Number(cost.terms[term])) }))
      .filter(({ amount }) => amount),
  );
</script>

<section aria-label={title}>
  <small>{title}</small>
  {#if serving}
    <div class="inline">
      <strong class="figures">{decisions ? formatMoney(sumCost(decisions), currency) : t("Cost not known")}</strong>
      {#if extra === 0}
        <Badge text={t("Same cost")} />
      {:else if extra && extra > 0}
        <Badge tone="warn" text={t("{amount} more", { amount: formatMoney(extra, currency) })} />
      {:else if extra}
        <Badge tone="neutral" text={t("{amount} less", { amount: formatMoney(-extra, currency) })} />
      {/if}
    </div>
    <p>{serving.places.map(nameLocation).join(", ") || t("Nothing is reserved.")}</p>
    {#if serving.unplacedLines}
      <p>
        {t("{count, plural, one {# line has} other {# lines have}} unallocated units.", {
          count: serving.unplacedLines,
        })}
      </p>
    {/if}
    <ul>
      {#each terms as { name, amount } (name)}
        <li class="inline spread">
          <small>{name}</small>
          <small class="figures">{formatMoney(amount, currency)}</small>
        </li>
      {/each}
    </ul>
    {#if serving.isOverstated}
      <small>
        {t("This cost still includes units that have been shipped, cancelled or reassigned since the decision.")}
      </small>
    {/if}
  {:else}<strong class="muted">–</strong>{/if}
</section>

<style>
  section {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    align-content: start;
    gap: 4px;
    padding: 12px;
    border: 1px solid var(--line);
    border-radius: var(--radius-small);
    background: var(--page);
  }
  strong {
    font-size: var(--text-title);
    letter-spacing: -0.02em;
  }
</style>
