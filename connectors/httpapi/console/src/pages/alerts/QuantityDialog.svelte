<script lang="ts">
  import { formatQuantity } from "$lib/format";
  import { t } from "$lib/translate";
  import { nameCode } from "$lib/words";
  import { sendEvent } from "$lib/write";
  import Dialog from "$ui/Dialog.svelte";
  import Form from "$ui/Form.svelte";
  import Ref from "$ui/Ref.svelte";
  import { buildAnswer, type Changeable } from "./proposals";

  interface Props {
    proposal: Changeable;
    ondone: () => Promise<unknown>;
    onclose: () => void;
  }
  let { proposal, ondone, onclose }: Props = $props();
  const scale = $derived(10 ** proposal.decimals);
  let units = $derived((proposal.accepted ?? proposal.quantity) / scale);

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
    return t("Accepted with a quantity of {quantity}. Carry it out in your own system.", { quantity: shown });
  }
</script>

<Dialog title={t("Change the quantity")} {onclose}>
  <Form submit={t("Accept this quantity")} {run}>
    <div>
      <p class="inline">
        <strong>{nameCode(proposal.kind)}</strong>
        <Ref kind="item" id={proposal.sku} />
      </p>
      <p class="muted">
        {t("The proposal for {place} is {quantity}. Your quantity is for all pools of that place.", {
          place: proposal.location,
          quantity: formatQuantity(proposal.quantity, proposal.decimals),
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
</Dialog>
