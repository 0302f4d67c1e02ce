<!-- @component Moves, holds or releases an order, or sources it again, after showing what that would cost. -->
<script lang="ts">
  import { post } from "$lib/api";
  import { formatSentence } from "$lib/format";
  import { nameChoice, nameLocation } from "$lib/names";
  import { Poll } from "$lib/poll.svelte";
  import { hasStatus } from "$lib/request";
  import { session } from "$lib/session.svelte";
  import { t } from "$lib/translate";
  import Dialog from "$ui/Dialog.svelte";
  import Form from "$ui/Form.svelte";
  import Notice from "$ui/Notice.svelte";
  import CostComparison from "./CostComparison.svelte";
  import SuggestedInput from "./SuggestedInput.svelte";
  import { type Action, actionTexts, intervene } from "./interventions";
  import { describeServing, type Order } from "./serving";
  import { suggestPlaces } from "./suggestions";

  interface Props {
    order: Order;
    action: Action;
    ondone: () => Promise<unknown>;
    onclose: () => void;
  }
  let { order, action, ondone, onclose }: Props = $props();
  const number = $derived(order.order);
  const texts = $derived(actionTexts[action]);
  const now = $derived(describeServing(order));
  const moves = $derived(action === "move" || action === "source");
  const runnersUp = $derived(
    (order.decisions.at(-1)?.places ?? [])
      .filter((place) => place.fills > 0 && !now.places.includes(place.location))
      .slice(0, 4),
  );

  let typed = $state("");
  let to = $state("");
  let from = $state("");
  let reason = $state("");
  // Half a name would only be refused, so the preview waits for a pause in the typing.
  $effect(() => {
    const name = typed.trim();
    const timer = setTimeout(() => (to = name), 300);
    return () => clearTimeout(timer);
  });

  const wish = $derived({ action, to: to || undefined, from: from || undefined });
  const isComplete = $derived(action !== "move" || to !== "");
  const seesPreviews = session.allows("/v1/orders/{order}/previews", "post");
  // A preview holds up its group as long as a decision does, so it is not repeated.
  const preview = new Poll(
    async () =>
      seesPreviews && isComplete
        ? post("/v1/orders/{order}/previews", { params: { order: number }, body: wish })
        : null,
    { everyMs: 0 },
  );
  const after = $derived(preview.value && !preview.error ? describeServing(preview.value) : undefined);
  const changesStore = $derived.by(() => {
    if (!moves || !order.pickup?.location || order.pickup.ship_to_store) return false;
    const store = to || (preview.error ? undefined : preview.value?.pickup?.location);
    return Boolean(store) && store !== order.pickup.location;
  });
  const isRefused = $derived(hasStatus(preview.error, 409));
  const isPreviewed = $derived(to === typed.trim() && (preview.value !== undefined || preview.error !== undefined));

  async function run() {
    const result = await intervene(number, wish, reason.trim());
    await ondone();
    onclose();
    return result;
  }

  function namePlace(id: string) {
    return nameChoice(id, [...now.places, ...runnersUp.map((place) => place.location)], nameLocation);
  }
</script>

<Dialog title={texts.submit} {onclose}>
  <Form submit={texts.submit} {run} disabled={!isComplete || !isPreviewed || isRefused}>
    <p class="muted">{texts.about}</p>
    {#if action === "move"}
      <SuggestedInput label={t("New location")} required suggest={suggestPlaces} bind:value={typed} />
      {#if runnersUp.length}
        <div class="inline">
          <small>{t("Had stock at the last decision:")}</small>
          {#each runnersUp as { location } (location)}
            <button type="button" onclick={() => (typed = to = location)}>{namePlace(location)}</button>
          {/each}
        </div>
      {/if}
    {/if}
    {#if moves && (from || now.places.length + Math.sign(now.unplacedLines) > 1)}
      <label>
        {t("Which units")}
        <select bind:value={from}>
          <option value="">
            {action === "source" && now.unplacedLines ? t("Unallocated units") : t("All units")}
          </option>
          {#each now.places as place (place)}<option value={place}>
              {t("Units at {place}", { place: namePlace(place) })}
            </option>{/each}
        </select>
      </label>
    {/if}
    {#if changesStore}
      <Notice tone="warn" title={t("The customer will have to collect the order at another store")} />
    {/if}
    {#if seesPreviews}<CostComparison {order} {after} />{/if}
    {#if preview.error}
      <Notice tone="warn" title={isRefused ? t("This is not possible now") : t("There is no preview")}>
        <p>{formatSentence(preview.error.message)}</p>
      </Notice>
    {:else if after && moves}
      <small>{t("Nothing is reserved until you confirm, so another order can still take this stock.")}</small>
    {/if}
    <label>
      {t("Reason, without the customer’s name")}
      <input required maxlength="170" autocomplete="off" bind:value={reason} />
    </label>
  </Form>
</Dialog>
