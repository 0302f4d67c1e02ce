<script lang="ts" module>
  import { makeNumber, nameItem } from "./work";

  /** The return whose answer was lost. Entered again in a new dialog, it gets the same document. */
  let unanswered: { text: string; document: string; sent: number } | undefined;
</script>

<script lang="ts">
  import { ApiError, get, post, type Body } from "$lib/api";
  import { explainCode } from "$lib/errors";
  import { hasStatus } from "$lib/request";
  import { t } from "$lib/translate";
  import { retryWithinMs, sendEvent } from "$lib/write";
  import Dialog from "$ui/Dialog.svelte";
  import Form from "$ui/Form.svelte";
  import ChooseItem, { type Item } from "./ChooseItem.svelte";
  import SoldAt from "./SoldAt.svelte";

  let { store, onclose }: { store: string; onclose: () => void } = $props();
  const reasons = [
    ["", t("Not given")],
    ["too_small", t("Too small")],
    ["too_large", t("Too large")],
    ["damaged", t("Damaged")],
    ["changed_mind", t("Changed their mind")],
  ];
  const entered = $state({ proof: "order", number: "", soldAt: "", day: "", units: 1, reason: "" });
  let item = $state.raw<Item>();
  const decimals = $derived(item?.decimals ?? 0);

  let fields: HTMLElement;
  /** The field in which to correct a refused return. */
  const culprits: Record<string, string> = {
    order_unknown: "number",
    receipt_unknown: "number",
    not_shipped: "number",
    day_invalid: "day",
    line_unknown: "search",
    return_exceeds: "units",
  };

  /** A return that does not fit its sale would become a dead letter, or wait for days. */
  async function checkReturn(body: Body<"/v1/return-checks">) {
    const check = await post("/v1/return-checks", { body }).catch((error) => {
      // Returns must go on during a rolling upgrade.
      if (error instanceof ApiError && error.code === "feature_level_needed") return requireOrder(body.order);
      throw error;
    });
    if (!check?.reason) return;
    const culprit = culprits[check.reason];
    if (culprit) fields.closest("form")?.querySelector<HTMLElement>(`[name=${culprit}]`)?.focus();
    throw new Error(explainCode(check.reason));
  }

  /** All that can be checked before the cluster has return checks. */
  async function requireOrder(order?: string | null) {
    if (!order) return;
    await get("/v1/orders/{order}", { order, explained: false }).catch((error) => {
      if (hasStatus(error, 404)) throw new Error(explainCode("order_unknown"));
      if (!hasStatus(error, 403)) throw error; // another store's order may come back here
    });
  }

  function namePurchase() {
    const number = entered.number.trim();
    if (entered.proof === "order") return { order: number };
    if (entered.proof === "none") return {};
    return { receipt: number, receipt_location: entered.soldAt, receipt_day: entered.day };
  }

  async function takeReturn() {
    if (!item) return;
    const { sku } = item;
    const purchase = namePurchase();
    const lines = [{ line: 1, sku, quantity: Math.round(entered.units * 10 ** decimals), decimals }];
    const reason = entered.reason || undefined;
    const content = { location: store, ...purchase, lines };
    const text = JSON.stringify(content);
    const earlier = unanswered?.text === text && Date.now() - unanswered.sent <= retryWithinMs ? unanswered : undefined;
    const attempt = earlier ?? { text, document: makeNumber(), sent: Date.now() };
    const event = { type: "return.received", document: attempt.document, ...content, reason } as const;
    await checkReturn(event);
    unanswered = attempt;
    await sendEvent(event);
    unanswered = undefined;
    onclose();
    return t("The return of {item} is reported.", { item: nameItem(sku) });
  }
</script>

<Dialog title={t("Take a return")} {onclose}>
  <Form submit={t("Record the return")} run={takeReturn} disabled={!item}>
    <div class="pair" bind:this={fields}>
      <label>
        {t("Proof of purchase")}
        <select bind:value={entered.proof}>
          <option value="order">{t("An order")}</option>
          <option value="receipt">{t("A POS receipt")}</option>
          <option value="none">{t("No proof")}</option>
        </select>
      </label>
      {#if entered.proof !== "none"}
        <label>
          {entered.proof === "order" ? t("Order number") : t("Receipt number")}
          <input name="number" required pattern=".*\S.*" bind:value={entered.number} />
        </label>
      {/if}
      {#if entered.proof === "receipt"}
        <SoldAt {store} onchoose={(location) => (entered.soldAt = location)} />
        <label>
          {t("Day of the sale")}
          <input name="day" type="date" required bind:value={entered.day} />
        </label>
      {/if}
    </div>
    <ChooseItem onchoose={(chosen) => (item = chosen)} />
    <div class="pair">
      <label>
        {t("Quantity")}
        <input
          name="units"
          type="number"
          required
          min={10 ** -decimals}
          step={10 ** -decimals}
          bind:value={entered.units}
        />
      </label>
      <label>
        {t("Reason")}
        <select bind:value={entered.reason}>
          {#each reasons as [value, text] (value)}<option {value}>{text}</option>{/each}
        </select>
      </label>
    </div>
  </Form>
</Dialog>

<style>
  .pair {
    display: grid;
    grid-template-columns: repeat(2, minmax(0, 1fr));
    gap: 12px;
  }
</style>
