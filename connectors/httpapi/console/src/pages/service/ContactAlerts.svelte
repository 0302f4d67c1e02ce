<!-- @component What the action rules have told a contact's agent. -->
<script lang="ts">
  import { post, type Schemas } from "$lib/api";
  import { formatSentence } from "$lib/format";
  import { t, translateSentence } from "$lib/translate";
  import { nameCode } from "$lib/words";
  import { writeOnce } from "$lib/write";
  import Action from "$ui/Action.svelte";
  import Badge from "$ui/Badge.svelte";
  import Card from "$ui/Card.svelte";
  import Notice from "$ui/Notice.svelte";
  import { formatPlaces, nameItem } from "../store/work";

  let { card, ondone }: { card: Schemas["ContactCard"]; ondone: () => Promise<void> } = $props();

  function describeAlert({ action, message, sku, places }: Schemas["ContactAlert"]): string {
    if (action !== "service_recovery") return translateSentence(message); // a retailer's own rule has its own words
    if (!sku || !places.length) return t("Resolve this case before you offer anything else.");
    return t("Offer an exchange for {item}, in stock at {places}.", {
      item: nameItem(sku),
      places: formatPlaces(places),
    });
  }

  async function acknowledgeAlert(alert: string) {
    const request = { params: { contact: card.contact, source: card.source }, body: { alert } };
    await writeOnce(request, (key) => post("/v1/contacts/{contact}/acknowledge", { ...request, key }));
    await ondone();
    return t("The alert is acknowledged, and will not escalate.");
  }
</script>

{#if card.alerts_error}
  <Notice tone="warn" title={t("The alerts of this contact can't be read now.")}>
    <p>{formatSentence(card.alerts_error)}</p>
  </Notice>
{:else if card.alerts.length}
  <Card title={t("Alerts")}>
    <ul class="divided">
      {#each card.alerts as alert (alert.id)}
        <li class="inline spread">
          <div>
            <strong>{nameCode(alert.action)}</strong>
            <p>{describeAlert(alert)}</p>
          </div>
          {#if alert.state === "open"}
            <Action run={() => acknowledgeAlert(alert.id)}>{t("Acknowledge")}</Action>
          {:else}<Badge code={alert.state} />{/if}
        </li>
      {/each}
    </ul>
  </Card>
{/if}
