<script lang="ts">
  import type { Schemas } from "$lib/api";
  import { formatSentence, punctuateSentence } from "$lib/format";
  import { route } from "$lib/route.svelte";
  import { t } from "$lib/translate";
  import { chooseTone, nameCode } from "$lib/words";
  import Card from "$ui/Card.svelte";
  import Moment from "$ui/Moment.svelte";
  import Ref from "$ui/Ref.svelte";
  import VerifiedAuthor from "$ui/VerifiedAuthor.svelte";
  import { explainReason } from "./reasons";
  import { isCancelled } from "./serving";

  let { order, shown }: { order: Schemas["Order"]; shown?: string } = $props();

  interface Step {
    at: string | null;
    code: string;
    text?: string;
    places?: string[];
    decision?: string;
    /** Set if a person has intervened. */
    intervention?: NonNullable<Schemas["Order"]["history"]>[number];
  }

  const steps = $derived.by(() => {
    const all: Step[] = order.decisions.map((decision) => ({
      at: decision.time,
      code: decision.failed ? "failed" : "decided",
      text: explainReason(decision.because),
      places: decision.places.filter((place) => place.chosen).map((place) => place.location),
      decision: decision.id,
    }));
    for (const entry of order.history ?? []) {
      const { at, change, because, location, author, reason } = entry;
      const sentences = [
        author
          ? punctuateSentence(t("by {author}: {reason}", { author, reason: reason ?? "" }))
          : formatSentence(reason ?? ""),
        formatSentence(because),
      ].filter(Boolean);
      const text = sentences.join(" ");
      all.push({
        at,
        code: change,
        text,
        places: location ? [location] : [],
        intervention: author ? entry : undefined,
      });
    }
    // An ordinary shipment is only recorded on its lines.
    for (const { shipped_at: at } of order.lines) {
      if (at && !all.some((step) => step.at === at && !step.decision)) all.push({ at, code: "shipped" });
    }
    return all.sort((a, b) => Date.parse(a.at ?? "") - Date.parse(b.at ?? ""));
  });
</script>

<Card title={t("Order history")}>
  <ol class="padded">
    <Moment title={t("Placed")} at={order.placed} />
    {#each steps as step, index (index)}<Moment title={nameCode(step.code)} at={step.at} tone={chooseTone(step.code)}>
        {#if step.places?.length}<Ref kind="place" id={step.places} />{/if}
        <span>{step.text}</span>
        {#if step.intervention}<VerifiedAuthor author={step.intervention.verified_author} />{/if}
        {#if step.decision && step.decision !== shown}<a href={route.linkWith({ decision: step.decision })}>
            {t("Explain this decision")}
          </a>{/if}
      </Moment>{/each}
    <!-- The history has no entry for a cancellation, and must not seem to end with a hold. -->
    {#if isCancelled(order)}<Moment title={nameCode("cancelled")} at={null} />{/if}
  </ol>
</Card>
