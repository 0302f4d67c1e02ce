<script lang="ts">
  import { allowMissing, get } from "$lib/api";
  import { formatMoney, formatSentence } from "$lib/format";
  import { Poll } from "$lib/poll.svelte";
  import { route } from "$lib/route.svelte";
  import { session } from "$lib/session.svelte";
  import { nameCode } from "$lib/words";
  import Badge from "$ui/Badge.svelte";
  import Card from "$ui/Card.svelte";
  import Cell from "$ui/Cell.svelte";
  import Empty from "$ui/Empty.svelte";
  import Filter from "$ui/Filter.svelte";
  import List from "$ui/List.svelte";
  import Loaded from "$ui/Loaded.svelte";
  import Page from "$ui/Page.svelte";
  import PlaceFilter from "$ui/PlaceFilter.svelte";
  import Ref from "$ui/Ref.svelte";
  import SwitchedOff from "$ui/SwitchedOff.svelte";
  import AnswerProposal from "./AnswerProposal.svelte";
  import Worklist from "./Worklist.svelte";

  const headOffice = "head-office";
  const place = $derived(route.filter<string>("location")[0] ?? session.caller?.locations?.[0] ?? headOffice);
  const seesWorklists = session.allows("/v1/worklists/{location}");
  const worklist = new Poll(async (consistency) =>
    seesWorklists ? get("/v1/worklists/{location}", { location: place, consistency }).catch(allowMissing) : null,
  );

  const proposals = new Poll((consistency) =>
    get("/v1/proposals", {
      ...route.paging,
      consistency,
      kind: route.filter("kind"),
      state: route.filter("state"),
      location: route.filter("location"),
    }),
  );
  const refreshBoth = () => Promise.all([worklist.refresh(), proposals.refresh()]);
</script>

<Page title="Proposals" about="What to move, reorder or reprice. A proposal goes away when its cause does.">
  <SwitchedOff answer={proposals.value} />
  <div class="fields"><PlaceFilter /></div>
  {#if seesWorklists}<Card
      title="Worklist"
      about={place === headOffice
        ? "Today’s prices, for the head office. Choose a place to see its own list."
        : `What ${place} should do today, the most money first.`}
    >
      <Loaded from={worklist}>
        {#snippet children(list)}{#if list}<Worklist {list} onanswer={refreshBoth} />{:else}<Empty
              text="No place has this name."
            />{/if}{/snippet}
      </Loaded>
    </Card>{/if}
  <div class="fields">
    <Filter name="prefix" label="Item" /><Filter
      name="kind"
      label="Kind"
      codes={["transfer", "replenish", "price_up", "price_down", "add", "deepen", "remove"]}
    />
    <Filter name="state" label="State" codes={["open", "accepted", "declined"]} />
  </div>
  <Card title="All proposals">
    <List
      from={proposals}
      empty="No proposal matches. Proposals need some sales, and must be switched on in the stock policy."
    >
      {#snippet row(proposal)}
        <Cell label="Proposal" wide>
          <strong>{nameCode(proposal.kind)}</strong>
          {#if proposal.answer}<Badge code={proposal.state} />{/if}
          <p class="muted">{formatSentence(proposal.because)}</p>
        </Cell><Cell label="Item">
          {#if proposal.sku}<Ref kind="item" id={proposal.sku} />{:else}“{proposal.query}”{/if}
        </Cell><Cell label="For"><Ref kind="place" id={proposal.location} /></Cell><Cell label="From">
          <Ref kind="place" id={proposal.from} />
        </Cell><Cell label="Quantity" numeric value={proposal.quantity || ""} decimals={proposal.decimals} />
        <Cell
          label="At stake"
          numeric
          value={Number(proposal.stake) ? formatMoney(proposal.stake, proposal.currency) : ""}
        />
        <Cell label="Confidence" value={nameCode(proposal.confidence)} />
        <Cell label="Answer" wide>
          {#if proposal.state}<AnswerProposal
              location={proposal.location || headOffice}
              {proposal}
              ondone={refreshBoth}
            />{/if}
        </Cell>{/snippet}
    </List>
  </Card>
</Page>
