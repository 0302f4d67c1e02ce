<script lang="ts">
  import { post, type Schemas } from "$lib/api";
  import { t } from "$lib/translate";
  import { nameCode } from "$lib/words";
  import { writeOnce } from "$lib/write";
  import Badge from "$ui/Badge.svelte";
  import Card from "$ui/Card.svelte";
  import Dialog from "$ui/Dialog.svelte";
  import Empty from "$ui/Empty.svelte";
  import Form from "$ui/Form.svelte";
  import { formatMoment } from "./work";

  type Change = Schemas["GuideConsentChange"];

  let { card, ondone }: { card: Schemas["GuideCard"]; ondone: () => Promise<void> } = $props();
  const purposes: Record<string, string> = {
    marketing: t("Marketing"),
    profiling: t("Profiling"),
    automated_decision: t("Automated decisions"),
  };
  const media: Record<string, string> = {
    "": t("By any means"),
    push: t("By push message"),
    email: t("By e-mail"),
    phone: t("By phone"),
    wechat: t("By WeChat"),
    weibo: t("By Weibo"),
  };
  let entered = $state<{ purpose: Change["purpose"]; medium: Change["medium"] | ""; granted?: boolean }>();
  // The newest comes first, since it overrides the others where they overlap.
  const consents = $derived(card.consents.toSorted((a, b) => Date.parse(b.time) - Date.parse(a.time)));

  async function recordConsent() {
    if (entered?.granted === undefined) return;
    const { purpose, granted } = entered;
    const medium = (purpose === "marketing" && entered.medium) || undefined;
    const body = { customer: card.customer, purpose, medium, granted };
    await writeOnce(body, (key) => post("/v1/guide/consents", { body, key }));
    await ondone();
    entered = undefined;
    return granted ? t("The consent is recorded.") : t("The opt-out is recorded.");
  }
</script>

<Card title={t("Consent")}>
  {#snippet actions()}
    <button onclick={() => (entered = { purpose: "marketing", medium: "" })}>{t("Record consent")}</button>
  {/snippet}
  {#if consents.length}
    <ul class="divided">
      {#each consents as { purpose, medium = "", brand, granted, time }, index (index)}
        <li class="inline spread">
          <div>
            <strong>{purposes[purpose] ?? nameCode(purpose || "all")}</strong>
            <div class="inline">
              {#if medium || purpose === "marketing"}<small>{media[medium] ?? nameCode(medium)}</small>{/if}
              {#if brand}<small>{t("Only for {brand}", { brand })}</small>{/if}
              <small><time datetime={time}>{formatMoment(time)}</time></small>
            </div>
          </div>
          <Badge tone={granted ? "good" : "bad"} text={granted ? t("Opted in") : t("Opted out")} />
        </li>
      {/each}
    </ul>
  {:else}<Empty text={t("No consent has been recorded.")} />{/if}
</Card>
{#if entered}
  <Dialog title={t("Record consent")} onclose={() => (entered = undefined)}>
    <Form submit={t("Record")} run={recordConsent} disabled={entered.granted === undefined}>
      <label>
        {t("Purpose")}
        <select bind:value={entered.purpose}>
          {#each Object.entries(purposes) as [value, text] (value)}<option {value}>{text}</option>{/each}
        </select>
      </label>
      {#if entered.purpose === "marketing"}
        <label>
          {t("Contact method")}
          <select bind:value={entered.medium}>
            {#each Object.entries(media) as [value, text] (value)}<option {value}>{text}</option>{/each}
          </select>
        </label>
      {/if}
      <fieldset>
        <legend>{t("Customer’s choice")}</legend>
        <label class="choice">
          <input type="radio" name="granted" value={true} bind:group={entered.granted} />
          {t("Opt in")}
        </label>
        <label class="choice">
          <input type="radio" name="granted" value={false} bind:group={entered.granted} />
          {t("Opt out")}
        </label>
      </fieldset>
    </Form>
  </Dialog>
{/if}
