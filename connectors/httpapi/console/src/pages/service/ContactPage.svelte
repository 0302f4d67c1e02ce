<script lang="ts">
  import Page from "$ui/Page.svelte";
  import Contacts from "./Contacts.svelte";

  let { id }: { id: string } = $props();
</script>

<Page title="Contact {id}"><Contacts {id} /></Page>
