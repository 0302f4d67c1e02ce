<script lang="ts">
  import { allowMissing, get } from "$lib/api";
  import { formatShare } from "$lib/format";
  import { Poll } from "$lib/poll.svelte";
  import { t } from "$lib/translate";
  import { nameCode } from "$lib/words";
  import Badge from "$ui/Badge.svelte";
  import Cell from "$ui/Cell.svelte";
  import Empty from "$ui/Empty.svelte";
  import Fact from "$ui/Fact.svelte";
  import Facts from "$ui/Facts.svelte";
  import Loaded from "$ui/Loaded.svelte";
  import Table from "$ui/Table.svelte";

  let { place }: { place: string } = $props();
  const answer = new Poll((consistency) =>
    get("/v1/scores/{location}", { location: place, consistency }).catch(allowMissing),
  );
</script>

<Loaded from={answer}>
  {#snippet children(scores)}{#if scores?.enabled}{#each ["service", "execution"] as const as kind (kind)}
        <Facts>
          <Fact
            label={kind === "service" ? t("Service score") : t("Execution score")}
            figure={formatShare(scores[kind])}
          >
            {t("The threshold is {share}.", { share: formatShare(scores[`${kind}_bar`]) })}
          </Fact>
        </Facts>
        <Table rows={scores[`${kind}_terms`]} empty={t("Nothing has been measured yet.")}>
          {#snippet row(term)}<Cell label={t("Measure")} value={nameCode(term.term)} /><Cell
              label={t("Achieved")}
              numeric
            >
              {const isShort = $derived(Number(term.share) < Number(term.target))}
              {const share = $derived(formatShare(term.share))}
              <Badge
                tone={isShort ? "warn" : "good"}
                text={isShort && share === formatShare(term.target) ? `< ${share}` : share}
              />
            </Cell><Cell label={t("Target")} numeric value={formatShare(term.target)} />{/snippet}
        </Table>{/each}
    {:else}<Empty
        text={t("This location has no scores. Scoring starts only after “anabranch policy enable scores”.")}
      />{/if}{/snippet}
</Loaded>
