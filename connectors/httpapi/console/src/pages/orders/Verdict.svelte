<script lang="ts">
  import type { Schemas } from "$lib/api";
  import { t } from "$lib/translate";
  import Notice from "$ui/Notice.svelte";
  import Ref from "$ui/Ref.svelte";
  import { explainReason } from "./reasons";

  let { explanation }: { explanation: Schemas["Decision"] } = $props();
  const { decision, lines } = $derived(explanation);
  const unserved = $derived(lines.filter((line) => line.reason));
  const title = $derived(
    decision.failed ? t("This order could not be allocated") : t("Some units could not be allocated immediately"),
  );
</script>

{#if decision.failed || unserved.length}<Notice tone={decision.failed ? "bad" : "warn"} {title}>
    {#each unserved as line, index (index)}<p>
        <Ref kind="item" id={line.sku} /> — {explainReason(line.reason)}
      </p>{:else}<p>{explainReason(decision.because)}</p>{/each}
  </Notice>{/if}
