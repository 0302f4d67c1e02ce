<script lang="ts">
  import DownloadIcon from "@lucide/svelte/icons/download";
  import { SvelteMap } from "svelte/reactivity";
  import { get } from "$lib/api";
  import { nameLocation } from "$lib/names";
  import { Poll } from "$lib/poll.svelte";
  import { route } from "$lib/route.svelte";
  import { session } from "$lib/session.svelte";
  import { t } from "$lib/translate";
  import Action from "$ui/Action.svelte";
  import Card from "$ui/Card.svelte";
  import Empty from "$ui/Empty.svelte";
  import Filter from "$ui/Filter.svelte";
  import Loaded from "$ui/Loaded.svelte";
  import Page from "$ui/Page.svelte";
  import PlaceFilter from "$ui/PlaceFilter.svelte";
  import SwitchedOff from "$ui/SwitchedOff.svelte";
  import ProposalList from "./ProposalList.svelte";
  import ProposalSelection from "./ProposalSelection.svelte";
  import QuantityDialog from "./QuantityDialog.svelte";
  import Worklist from "./Worklist.svelte";
  import { exportProposals } from "./proposalExport";
  import { type Changeable, headOffice, type Proposal } from "./proposals";
  import { readWorklist } from "./worklist";

  const place = $derived(route.filter<string>("location")[0] ?? session.caller?.locations?.[0] ?? headOffice);
  const seesWorklists = session.allows("/v1/worklists/{location}");
  const worklist = new Poll(async (consistency) => (seesWorklists ? readWorklist(place, consistency) : null));

  const filters = $derived({
    prefix: route.query.prefix,
    kind: route.filter("kind"),
    state: route.filter("state"),
    location: route.filter("location"),
  });
  const proposals = new Poll((consistency) => get("/v1/proposals", { ...route.paging, ...filters, consistency }));
  const refreshBoth = () => Promise.all([worklist.refresh(), proposals.refresh()]);

  // Both are kept here, since the rows below change as the lists are read again.
  const selected = new SvelteMap<string, Proposal>();
  let changing = $state.raw<Changeable>();
  const onchoose = (proposal: Changeable) => (changing = proposal);
</script>

<Page
  title={t("Proposals")}
  about={t("Suggested transfers, replenishments and price changes. A proposal disappears when it no longer applies.")}
>
  <SwitchedOff answer={proposals.value} />
  <div class="fields"><PlaceFilter /></div>
  {#if seesWorklists}<Card
      title={t("Worklist")}
      about={place === headOffice
        ? t("Today’s price proposals for head office. Choose a location to see its worklist.")
        : t("Today’s proposals for {place}, ranked by the amount at stake.", { place: nameLocation(place) })}
    >
      <Loaded from={worklist}>
        {#snippet children(list)}{#if list}<Worklist {list} onanswer={refreshBoth} {onchoose} />{:else}<Empty
              text={t("No location has this name.")}
            />{/if}{/snippet}
      </Loaded>
    </Card>{/if}
  <div class="fields">
    <Filter name="prefix" label={t("Item")} /><Filter
      name="kind"
      label={t("Type")}
      codes={["transfer", "replenish", "price_up", "price_down", "add", "deepen", "remove"]}
    />
    <Filter name="state" label={t("State")} codes={["open", "accepted", "declined"]} />
  </div>
  <Card title={t("All proposals")}>
    {#snippet actions()}
      <Action run={() => exportProposals(filters)}><DownloadIcon size={14} />{t("Export all as CSV")}</Action>
    {/snippet}
    <ProposalSelection {selected} shown={proposals.value?.items ?? []} ondone={refreshBoth} />
    <ProposalList from={proposals} {selected} onanswer={refreshBoth} {onchoose} />
  </Card>
  {#if changing}<QuantityDialog proposal={changing} ondone={refreshBoth} onclose={() => (changing = undefined)} />{/if}
</Page>
