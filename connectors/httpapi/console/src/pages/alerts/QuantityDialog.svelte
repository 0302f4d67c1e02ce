<script lang="ts">
  import { get } from "$lib/api";
  import { formatQuantity, sumBy } from "$lib/format";
  import { nameLocation } from "$lib/names";
  import { Poll } from "$lib/poll.svelte";
  import { t } from "$lib/translate";
  import { nameCode } from "$lib/words";
  import { sendEvent } from "$lib/write";
  import Dialog from "$ui/Dialog.svelte";
  import Form from "$ui/Form.svelte";
  import Loaded from "$ui/Loaded.svelte";
  import Ref from "$ui/Ref.svelte";
  import { buildAnswer, findTaskQuantity, identify, type Changeable } from "./proposals";

  interface Props {
    proposal: Changeable;
    ondone: () => Promise<unknown>;
    onclose: () => void;
  }
  let { proposal, ondone, onclose }: Props = $props();
  const scale = $derived(10 ** proposal.decimals);
  // A row is of one pool, but the answer is for all.
  const others = new Poll(() => get("/v1/proposals", { location: [proposal.location], sku: [proposal.sku] }), {
    everyMs: 0,
  });
  const proposed = $derived.by(() => {
    const pools = others.value?.items.filter((each) => identify(each) === identify(proposal)) ?? [];
    return pools.length > 1 ? sumBy(pools, findTaskQuantity) : proposal.quantity;
  });
  let units = $derived((proposal.accepted ?? proposed) / scale);

  /** The field takes the focus from the link above it, with its number ready to be typed over. */
  function focusField(field: HTMLInputElement) {
    queueMicrotask(() => {
      field.focus();
      field.select();
    });
  }

  async function run() {
    const quantity = Math.round(units * scale);
    const shown = formatQuantity(quantity, proposal.decimals);
    await sendEvent({ ...buildAnswer(proposal, "accepted"), quantity });
    await ondone();
    onclose();
    return t("Accepted with a quantity of {quantity}. Carry out the proposal in your own system.", { quantity: shown });
  }
</script>

<Dialog title={t("Change the quantity")} {onclose}>
  <Loaded from={others}>
    <Form submit={t("Accept this quantity")} {run}>
      <div>
        <p class="inline">
          <strong>{nameCode(proposal.kind)}</strong>
          <Ref kind="item" id={proposal.sku} />
        </p>
        <p class="muted">
          {t("The proposed quantity for {place} is {quantity}. Enter the total for all stock pools at that location.", {
            place: nameLocation(proposal.location),
            quantity: formatQuantity(proposed, proposal.decimals),
          })}
        </p>
      </div>
      <div class="fields">
        <label>
          {proposal.decimals ? t("Quantity by weight") : t("Quantity")}
          <input
            type="number"
            required
            min={1 / scale}
            max={1e9}
            step={1 / scale}
            bind:value={units}
            {@attach focusField}
          />
        </label>
      </div>
    </Form>
  </Loaded>
</Dialog>
