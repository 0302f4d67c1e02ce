<script lang="ts">
  import { get } from "$lib/api";
  import { Poll } from "$lib/poll.svelte";
  import { route } from "$lib/route.svelte";

  import { t } from "$lib/translate";
  import Badge from "$ui/Badge.svelte";
  import Card from "$ui/Card.svelte";
  import Fact from "$ui/Fact.svelte";
  import Facts from "$ui/Facts.svelte";
  import Loaded from "$ui/Loaded.svelte";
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
      <Card>
        <Facts>
          <Fact label={t("State")}>
            <Badge code={count.status} text={count.status === "open" ? t("In progress") : undefined} />
          </Fact><Fact label={t("Location")}>
            <Ref kind="place" id={count.location} />
          </Fact><Fact label={t("Started")}><Time at={count.started} /></Fact><Fact label={t("Ended")}>
            <Time at={count.ended} />
          </Fact><Fact label={t("Tags read")} figure={count.tags} /><Fact
            label={t("Discrepancies")}
            figure={page.total_differences}
          />
        </Facts>
      </Card>
      <Card title={t("Counted items")}>
        <ShelfTable {page} empty={t("This count has read no tags.")} />
      </Card>{/snippet}
  </Loaded>
</Page>
