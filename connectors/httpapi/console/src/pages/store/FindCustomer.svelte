<script lang="ts">
  import { linkTo } from "$lib/address";
  import { allowMissing, post } from "$lib/api";
  import { route } from "$lib/route.svelte";
  import { t } from "$lib/translate";
  import Dialog from "$ui/Dialog.svelte";
  import Form from "$ui/Form.svelte";

  let { store, onclose }: { store: string; onclose: () => void } = $props();
  const types = [
    ["loyalty", t("Member number")],
    ["phone", t("Phone number")],
    ["email", t("E-mail address")],
  ];
  let type = $state("loyalty");
  let value = $state("");

  async function openCard() {
    const body = { type, value: value.trim(), location: store };
    const card = await post("/v1/guide/cards", { body }).catch(allowMissing);
    if (!card) throw new Error(t("No such customer is in the store now or among your own customers."));
    route.open(linkTo("store", card.customer));
    return undefined;
  }
</script>

<Dialog title={t("Find a customer")} {onclose}>
  <Form submit={t("Open card")} run={openCard}>
    <label>
      {t("Find by")}
      <select bind:value={type}>
        {#each types as [code, text] (code)}<option value={code}>{text}</option>{/each}
      </select>
    </label>
    <label>
      {t("Number or address")}
      <input required autocomplete="off" bind:value />
    </label>
  </Form>
</Dialog>
