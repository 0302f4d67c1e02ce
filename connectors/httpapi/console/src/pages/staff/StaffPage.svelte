<script lang="ts">
  import { get } from "$lib/api";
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

  const staff = new Poll((consistency) =>
    get("/v1/staff", { ...route.paging, location: route.filter("location"), consistency }),
  );
</script>

<Page title="Staff" about="Open a person to see their alerts, and their credit for sales.">
  <div class="fields"><Filter name="prefix" label="Name" /><PlaceFilter /></div>
  <Card>
    <List
      from={staff}
      key={(person) => person.staff}
      empty="Nobody matches. Clear a filter, or describe your employees with staff records."
    >
      {#snippet row(person)}<Cell label="Person" wide><Ref kind="staff" id={person.staff} /></Cell><Cell
          label="Role"
          value={nameCode(person.role)}
        /><Cell label="Place"><Ref kind="place" id={person.location} /></Cell><Cell label="Manager">
          <Ref kind="staff" id={person.manager} />
        </Cell>{/snippet}
    </List>
  </Card>
</Page>
