<!-- @component A location's stock and sales rate, in one line. -->
<script lang="ts">
  import { formatQuantity } from "$lib/format";
  import { t } from "$lib/translate";
  import { formatRate, type Stock } from "./proposals";

  let { stock, decimals, isSender = false }: { stock: Stock; decimals: number; isSender?: boolean } = $props();
  const figures = $derived.by(() => {
    const [available, rate] = [formatQuantity(stock.available, decimals), formatRate(stock, decimals)];
    const inTransit = formatQuantity(stock.in_transit, decimals);
    return stock.in_transit
      ? t("{available} available, {inTransit} in transit, {rate} sold per day", { available, inTransit, rate })
      : t("{available} available, {rate} sold per day", { available, rate });
  });
</script>

<small>
  {isSender ? t("Sender: {figures}", { figures }) : figures}
</small>

<style>
  small {
    display: block;
  }
</style>
