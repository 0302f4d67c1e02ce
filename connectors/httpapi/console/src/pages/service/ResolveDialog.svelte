<script lang="ts">
  import { post, type Schemas } from "$lib/api";
  import { t } from "$lib/translate";
  import { nameCode } from "$lib/words";
  import { writeOnce } from "$lib/write";
  import Dialog from "$ui/Dialog.svelte";
  import Form from "$ui/Form.svelte";
  import Tick from "$ui/Tick.svelte";

  let { card, ondone, onclose }: { card: Schemas["ContactCard"]; ondone: () => void; onclose: () => void } = $props();
  const outcomes = ["solved", "refunded", "given_up"] as const;
  let outcome = $state<(typeof outcomes)[number]>("solved");

  async function resolveContact() {
    const { contact, source } = card;
    const request = { params: { contact, source }, body: { outcome } };
    const answer = await writeOnce(request, (key) => post("/v1/contacts/{contact}/resolve", { ...request, key }));
    ondone();
    if (answer.outcome === "duplicate") return t("Contact {contact} was resolved already.", { contact });
    return t("Contact {contact} is resolved.", { contact });
  }
</script>

<Dialog title={t("Resolve contact {contact}", { contact: card.contact })} {onclose}>
  <Form submit={t("Resolve")} run={resolveContact}>
    <p class="muted">{t("This ends the contact and closes its case. It does not issue a refund.")}</p>
    <div role="radiogroup" aria-label={t("Outcome")}>
      {#each outcomes as value (value)}
        <Tick label={nameCode(value)}><input type="radio" name="outcome" {value} bind:group={outcome} /></Tick>
      {/each}
    </div>
  </Form>
</Dialog>
