<script lang="ts">
  import BanIcon from "@lucide/svelte/icons/ban";
  import type { Schemas } from "$lib/api";
  import { formatNumber, formatSentence } from "$lib/format";
  import { t } from "$lib/translate";
  import Card from "$ui/Card.svelte";
  import Ref from "$ui/Ref.svelte";
  import PlanBar from "./PlanBar.svelte";
  import { explainReason } from "./reasons";

  let { explanation }: { explanation: Schemas["Decision"] } = $props();
  const { decision, lines } = $derived(explanation);
  const plans = $derived(decision.plans.filter((plan) => plan.locations.length));
  const scale = $derived(Math.ceil(Math.max(...plans.map((plan) => Number(plan.total))) / 4) * 4 || 4);

  // A store's token sees no plan that includes another place, and a brand's sees only its own lines.
  const hasPlace = $derived(
    plans.length > 0 || decision.places.some((place) => place.chosen) || lines.some((line) => line.parts.length),
  );
  const search = $derived(
    decision.compared
      ? t("Attempt {attempt} compared {count, plural, one {# plan} other {# plans}}.", {
          attempt: decision.attempt,
          count: decision.compared,
        })
      : t("This was attempt {attempt}.", { attempt: decision.attempt }),
  );

  // A place without free stock is only among the candidates of a line.
  const excluded = $derived(
    [...decision.places, ...lines.flatMap((line) => line.candidates)]
      .filter((place) => place.why && !plans.some((plan) => plan.locations.includes(place.location)))
      .filter((place, index, all) => all.findIndex((other) => other.location === place.location) === index),
  );
</script>

<Card
  title={hasPlace && !decision.failed ? t("Why this location") : t("Why no location")}
  about={decision.failed ? "" : explainReason(decision.because)}
>
  {#if plans.length}<ol aria-label={t("Plans")}>
      {#each plans as plan, rank (rank)}<PlanBar {plan} {rank} {decision} {scale} />{/each}
    </ol>
    <div class="axis figures" aria-hidden="true">
      {#each [0, 1, 2, 3, 4] as quarter (quarter)}<small>{formatNumber((scale * quarter) / 4)}</small>{/each}
    </div>{/if}
  <div class="divided">
    {#if excluded.length}<div>
        <h3>{t("Excluded locations")}</h3>
        <ul>
          {#each excluded as place (place.location)}<li class="inline muted">
              <BanIcon size={14} /><Ref kind="place" id={place.location} />
              <span>{explainReason(place.why, decision.cost.currency)}</span>
            </li>{/each}
        </ul>
      </div>{/if}
    <p>
      <small>
        {search}
        {t("The plan that fulfils the most units wins. If plans tie, the cheapest wins.")}
        {formatSentence(decision.bound)}
        {#if decision.optimality === "proven"}{t("The chosen plan is proven optimal.")}{/if}
        {#if decision.optimality === "not_proven"}{t("The search reached a limit, so a cheaper split may exist.")}{/if}
        {#if plans.some((plan) => Number(plan.terms?.opportunity))}
          {t("Opportunity cost is the margin that later orders lose if this order takes these units.")}
        {/if}
        <Ref
          kind="policy"
          id={decision.policy.name}
          text={t("Version {version} of the policy", { version: decision.policy.version })}
          query="?version={decision.policy.version}"
        />
      </small>
    </p>
  </div>
</Card>

<style>
  ol {
    padding: 8px 8px 0;
  }
  li {
    margin-top: 6px;
  }
  .axis {
    display: flex;
    justify-content: space-between;
    margin: 4px 20px;
    border-top: 1px solid var(--line-strong);
  }
  .axis small {
    display: flex;
    justify-content: center;
    width: 0;
    white-space: nowrap;
  }
</style>
