<script lang="ts">
  import { route } from "$lib/route.svelte";
  import { session } from "$lib/session.svelte";
  import { t } from "$lib/translate";
  import Page from "$ui/Page.svelte";
  import ContactOrder from "./ContactOrder.svelte";
  import Contacts from "./Contacts.svelte";
  import ServedContact from "./ServedContact.svelte";

  let { id }: { id: string } = $props();
</script>

{#if route.section === "inbox" || session.hasRole("supervisor")}
  {#if route.query.view === "order"}<ContactOrder {id} />{:else}<ServedContact {id} />{/if}
{:else}
  <Page title={t("Contact {id}", { id })}><Contacts {id} /></Page>
{/if}
