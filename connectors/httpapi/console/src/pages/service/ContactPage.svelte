<script lang="ts">
  import { route } from "$lib/route.svelte";
  import { session } from "$lib/session.svelte";
  import { t } from "$lib/translate";
  import Page from "$ui/Page.svelte";
  import Contacts from "./Contacts.svelte";
  import ServedContact from "./ServedContact.svelte";

  let { id }: { id: string } = $props();
</script>

{#if route.section === "inbox" || session.hasRole("supervisor")}
  <ServedContact {id} />
{:else}
  <Page title={t("Contact {id}", { id })}><Contacts {id} /></Page>
{/if}
