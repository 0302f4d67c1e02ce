<script lang="ts">
  import type { Schemas } from "$lib/api";
  import { formatAmount, formatMoney, formatRounded } from "$lib/format";
  import { t } from "$lib/translate";
  import { nameCode } from "$lib/words";
  import Bar from "$ui/Bar.svelte";
  import Card from "$ui/Card.svelte";
  import Fact from "$ui/Fact.svelte";
  import Facts from "$ui/Facts.svelte";
  import Legend from "$ui/Legend.svelte";

  let { value }: { value: Schemas["Customer"]["value"] } = $props();
  const { terms } = $derived(value);
  const parts = $derived(
    [
      { name: t("Past behaviour"), size: Number(terms.behaviour) },
      { name: t("Expected spend"), size: Number(terms.expected) },
      {
        name: t("For using {count, plural, one {# channel} other {# channels}}", { count: terms.channels.length }),
        size: (Number(terms.behaviour) + Number(terms.expected)) * (Number(terms.channel_factor) - 1),
      },
    ].map((part) => ({ ...part, text: formatAmount(part.size, value.currency) })),
  );
</script>

<Card title={t("Value")}>
  <Facts>
    <Fact label={t("Value index")} figure={formatAmount(value.index, value.currency)}>
      <div class="stack">
        <Bar {parts} scale={Number(value.index)} thick /><Legend
          names={parts.map((part) => `${part.name}: ${part.text}`)}
        />
      </div>
    </Fact>
  </Facts>
  <Facts>
    <Fact label={t("Expected purchases × spend on each")}>
      {formatRounded(terms.expected_purchases)} × {formatMoney(terms.expected_spend, value.currency)}
    </Fact><Fact label={t("Strategy")}>{nameCode(value.strategy || "none")}</Fact><Fact label={t("Entitled to")}>
      {value.entitlements.map(nameCode).join(", ") || "–"}
    </Fact>
  </Facts>
</Card>
