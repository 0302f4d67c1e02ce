<!-- @component What a campaign's coupons are worth: a percentage, an amount, or nothing that is stated. -->
<script lang="ts">
  import { untrack } from "svelte";
  import { t } from "$lib/translate";
  import type { Edit } from "../marketing/edit.svelte";
  import Field from "../marketing/Field.svelte";
  import type { Notation } from "../marketing/notations";
  import type { Campaign } from "./campaigns";

  let { edit }: { edit: Edit<Campaign> } = $props();
  const draft = $derived(edit.draft);
  let kind = $state(untrack(findKind));

  const figure: Notation<string | undefined> = {
    attributes: { type: "number", min: 0.001, step: 0.001, required: true },
    format: (value) => (Number(value) ? String(Number(value)) : ""),
    // As the node writes it: with two decimals, or three for a currency such as KWD.
    parse: (text) => (text ? Number(text).toFixed(3).replace(/0$/, "") : undefined),
  };
  const currency: Notation<string | undefined> = {
    attributes: { required: true, pattern: "[A-Za-z]{3}" },
    format: (value) => value ?? "",
    parse: (text) => text.toUpperCase(),
  };

  function findKind() {
    if (Number(draft.discount_percent)) return "percent";
    return Number(draft.discount_amount) ? "amount" : "";
  }

  function clearValue() {
    Object.assign(draft, { discount_percent: undefined, discount_amount: undefined, currency: undefined });
  }
</script>

<div class="fields">
  <label>
    {t("Coupon value")}
    <select bind:value={kind} onchange={clearValue}>
      <option value="">{t("Not stated")}</option>
      <option value="percent">{t("A percentage")}</option>
      <option value="amount">{t("An amount")}</option>
    </select>
  </label>
  {#if kind === "percent"}
    <Field label={t("Percent off")} notation={figure} max="100" bind:value={draft.discount_percent} />
  {:else if kind === "amount"}
    <Field label={t("Amount off")} notation={figure} max="10000000000" bind:value={draft.discount_amount} />
    <Field label={t("Currency")} notation={currency} bind:value={draft.currency} />
  {/if}
</div>
