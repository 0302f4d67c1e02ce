<script lang="ts">
  import { get } from "$lib/api";
  import { formatSentence } from "$lib/format";
  import { Poll } from "$lib/poll.svelte";
  import { route } from "$lib/route.svelte";
  import { nameCode } from "$lib/words";
  import Card from "$ui/Card.svelte";
  import Cell from "$ui/Cell.svelte";
  import Filter from "$ui/Filter.svelte";
  import List from "$ui/List.svelte";
  import Page from "$ui/Page.svelte";
  import PlaceFilter from "$ui/PlaceFilter.svelte";
  import Ref from "$ui/Ref.svelte";

  const proposals = new Poll((consistency) =>
    get("/v1/proposals", {
      ...route.paging,
      consistency,
      kind: route.filter("kind"),
      location: route.filter("location"),
    }),
  );
</script>

<Page title="Proposals" about="What to move, reorder or reprice. A proposal goes away when its cause does.">
  <div class="fields">
    <PlaceFilter /><Filter name="prefix" label="Item" /><Filter
      name="kind"
      label="Kind"
      codes={["transfer", "replenish", "price_up", "price_down", "add", "deepen", "remove"]}
    />
  </div>
  <Card>
    <List
      from={proposals}
      empty="No proposal matches. Proposals need some sales, and must be switched on in the stock policy."
    >
      {#snippet row(proposal)}
        <Cell label="Proposal" wide>
          <strong>{nameCode(proposal.kind)}</strong>
          <p class="muted">{formatSentence(proposal.because)}</p>
        </Cell><Cell label="Item">
          {#if proposal.sku}<Ref kind="item" id={proposal.sku} />{:else}“{proposal.query}”{/if}
        </Cell><Cell label="For"><Ref kind="place" id={proposal.location} /></Cell><Cell label="From">
          <Ref kind="place" id={proposal.from} />
        </Cell><Cell label="Quantity" numeric value={proposal.quantity || ""} decimals={proposal.decimals} />{/snippet}
    </List>
  </Card>
</Page>
