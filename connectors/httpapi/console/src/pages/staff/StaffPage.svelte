<script lang="ts">
  import { get } from "$lib/api";
  import { Poll } from "$lib/poll.svelte";
  import { route } from "$lib/route.svelte";
  import { t } from "$lib/translate";
  import { nameCode } from "$lib/words";
  import Card from "$ui/Card.svelte";
  import Cell from "$ui/Cell.svelte";
  import Filter from "$ui/Filter.svelte";
  import List from "$ui/List.svelte";
  import Page from "$ui/Page.svelte";
  import PlaceFilter from "$ui/PlaceFilter.svelte";
  import Ref from "$ui/Ref.svelte";

  const staff = new Poll((consistency) =>
    get("/v1/staff", {
      ...route.paging,
      words: route.filter("words"),
      location: route.filter("location"),
      consistency,
    }),
  );
  const hasNames = $derived(staff.value?.items.some((person) => person.name));
</script>

<Page title={t("Staff")} about={t("Select an employee to see their alerts and attributed sales.")}>
  <div class="fields">
    <Filter name="words" label={t("Name")} /><Filter name="prefix" label={t("ID")} /><PlaceFilter />
  </div>
  <Card>
    <List
      from={staff}
      key={(person) => person.staff}
      empty={t("No employee matches. Clear a filter, or send a staff record for each employee.")}
    >
      {#snippet row(person)}<Cell label={t("Employee")} wide>
          <Ref kind="staff" id={person.staff} />
        </Cell>{#if hasNames}<Cell label={t("ID")} value={person.staff} />{/if}<Cell
          label={t("Role")}
          value={nameCode(person.role)}
        /><Cell label={t("Location")}><Ref kind="place" id={person.location} /></Cell><Cell label={t("Manager")}>
          <Ref kind="staff" id={person.manager} />
        </Cell>{/snippet}
    </List>
  </Card>
</Page>
