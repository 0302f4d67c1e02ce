<script lang="ts">
  import { get } from "$lib/api";
  import { findEmployee } from "$lib/lookups";
  import { nameStaff } from "$lib/names";
  import { Poll } from "$lib/poll.svelte";
  import { route } from "$lib/route.svelte";
  import { session } from "$lib/session.svelte";
  import { t } from "$lib/translate";
  import { nameCode } from "$lib/words";
  import Card from "$ui/Card.svelte";
  import Empty from "$ui/Empty.svelte";
  import Fact from "$ui/Fact.svelte";
  import Facts from "$ui/Facts.svelte";
  import Loaded from "$ui/Loaded.svelte";
  import Page from "$ui/Page.svelte";
  import Ref from "$ui/Ref.svelte";
  import AlertList from "../alerts/AlertList.svelte";
  import Credit from "./Credit.svelte";

  let { id }: { id: string } = $props();
  const employee = new Poll(async () => (await findEmployee(id)) ?? null, { everyMs: 0 });
  const alerts = new Poll((consistency) => get("/v1/alerts", { ...route.paging, staff: [id], consistency }), {
    personal: true,
  });
</script>

<Page title={nameStaff(id)}>
  <Card>
    <Loaded from={employee}>
      {#snippet children(person)}{#if person}<Facts>
            <Fact label={t("Role")}>{nameCode(person.role)}</Fact><Fact label={t("Location")}>
              <Ref kind="place" id={person.location} />
            </Fact><Fact label={t("Manager")}><Ref kind="staff" id={person.manager} /></Fact><Fact
              label={t("Department")}
            >
              {person.department || "–"}
            </Fact>{#if person.name}<Fact label={t("ID")}>{id}</Fact>{/if}
          </Facts>{:else}<Empty
            text={t("None of your locations has a record of this employee. Check the spelling.")}
          />{/if}{/snippet}
    </Loaded>
  </Card>
  {#if session.allows("/v1/staff/{id}")}<Credit {id} />{/if}<Card title={t("Alerts")}><AlertList from={alerts} /></Card>
</Page>
