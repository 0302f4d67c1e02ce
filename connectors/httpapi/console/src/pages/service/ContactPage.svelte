<script lang="ts">
  import { t } from "$lib/translate";
  import Page from "$ui/Page.svelte";
  import Contacts from "./Contacts.svelte";

  let { id }: { id: string } = $props();
</script>

<Page title={t("Contact {id}", { id })}><Contacts {id} /></Page>
