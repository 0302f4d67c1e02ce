<script lang="ts">
  import { get } from "$lib/api";
  import { formatReadRate } from "$lib/format";
  import { Poll } from "$lib/poll.svelte";
  import { route } from "$lib/route.svelte";

  import { t } from "$lib/translate";
  import Badge from "$ui/Badge.svelte";
  import Card from "$ui/Card.svelte";
  import Fact from "$ui/Fact.svelte";
  import Facts from "$ui/Facts.svelte";
  import Loaded from "$ui/Loaded.svelte";
  import Notice from "$ui/Notice.svelte";
  import Page from "$ui/Page.svelte";
  import Ref from "$ui/Ref.svelte";
  import Time from "$ui/Time.svelte";
  import ShelfTable from "./ShelfTable.svelte";

  let { id }: { id: string } = $props();
  const answer = new Poll((consistency) =>
    get("/v1/counts/{session}", { session: id, after: route.query.after, consistency }),
  );
</script>

<Page title={t("Count {id}", { id })}>
  <Loaded from={answer}>
    {#snippet children({ count, page })}
      {#if count.incomplete}
        <Notice tone="warn" title={t("This count is incomplete")}>
          <p>
            {#if count.status === "abandoned" || count.status === "empty"}
              {t("Nothing was compared, and stock is unchanged.")}
            {:else if count.uncovered_zones?.length}
              {t("Count these zones again: {zones}.", { zones: count.uncovered_zones.join(", ") })}
            {:else}
              {t("A part of its scope was skipped, or an upload was lost.")}
            {/if}
          </p>
          {#if count.unjudged}
            <p>
              {t("The missed tags of {count, plural, one {# item} other {# items}} are not written off.", {
                count: count.unjudged,
              })}
            </p>
          {/if}
        </Notice>
      {/if}
      <Card>
        <Facts>
          <Fact label={t("State")}>
            <Badge code={count.status} text={count.status === "open" ? t("In progress") : undefined} />
          </Fact><Fact label={t("Location")}>
            <Ref kind="place" id={count.location} />
          </Fact><Fact label={t("Started")}><Time at={count.started} /></Fact><Fact label={t("Ended")}>
            <Time at={count.ended} />
          </Fact><Fact label={t("Tags read")} figure={count.tags} />{#if formatReadRate(count.read_rate)}<Fact
              label={t("Read rate")}
              figure={formatReadRate(count.read_rate)}
            />{/if}<Fact label={t("Discrepancies")} figure={page.total_differences} />
        </Facts>
      </Card>
      <Card title={t("Counted items")}>
        <ShelfTable {page} empty={t("This count has read no tags.")} />
      </Card>{/snippet}
  </Loaded>
</Page>
