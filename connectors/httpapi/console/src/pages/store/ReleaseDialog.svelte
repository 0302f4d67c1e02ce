<!-- @component Asks before goods are booked out, since a guide can't take that back. -->
<script lang="ts">
  import { t } from "$lib/translate";
  import { sendEvent } from "$lib/write";
  import Dialog from "$ui/Dialog.svelte";
  import Form from "$ui/Form.svelte";
  import Goods from "./Goods.svelte";
  import { makeNumber, type Order } from "./work";

  interface Props {
    order: Order;
    store: string;
    ondone: () => Promise<void>;
    onclose: () => void;
  }
  let { order, store, ondone, onclose }: Props = $props();
  const document = makeNumber();

  async function releaseGoods() {
    const { order: number, pickup } = order;
    // Without lines it books what is reserved here now, so two guides who both confirm book the goods once.
    const release = { order: number, location: store, document };
    await sendEvent(pickup ? { type: "order.collected", ...release } : { type: "order.shipped", ...release });
    await ondone();
    onclose();
    return pickup
      ? t("Order {order} is handed over.", { order: number })
      : t("Order {order} is shipped.", { order: number });
  }
</script>

<Dialog
  title={order.pickup ? t("Hand over {order}", { order: order.order }) : t("Ship {order}", { order: order.order })}
  {onclose}
>
  <Form submit={order.pickup ? t("Confirm handover") : t("Confirm shipment")} run={releaseGoods}>
    <Goods lines={order.lines} />
  </Form>
</Dialog>
