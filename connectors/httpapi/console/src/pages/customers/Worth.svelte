<script lang="ts">
  import type { Schemas } from "$lib/api";
  import { formatCount, formatMoney, formatRounded } from "$lib/format";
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
      { name: "What they have done", size: Number(terms.behaviour) },
      { name: "Expected to spend", size: Number(terms.expected) },
      {
        name: `For using ${formatCount(terms.channels.length, "channel")}`,
        size: (Number(terms.behaviour) + Number(terms.expected)) * (Number(terms.channel_factor) - 1),
      },
    ].map((part) => ({ ...part, text: formatMoney(part.size) })),
  );
</script>

<Card title="Value">
  <Facts>
    <Fact label="Value index" figure={formatMoney(value.index)}>
      <div class="stack">
        <Bar {parts} scale={Number(value.index)} thick /><Legend
          names={parts.map((part) => `${part.name}: ${part.text}`)}
        />
      </div>
    </Fact>
  </Facts>
  <Facts>
    <Fact label="Expected purchases">
      {formatRounded(terms.expected_purchases)} × {formatMoney(terms.expected_spend, value.currency)}
    </Fact><Fact label="Approach">{nameCode(value.strategy || "none")}</Fact><Fact label="Entitled to">
      {value.entitlements.map(nameCode).join(", ") || "–"}
    </Fact>
  </Facts>
</Card>
