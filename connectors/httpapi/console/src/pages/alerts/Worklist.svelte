<script lang="ts">
  import { formatMoney } from "$lib/format";
  import { t } from "$lib/translate";
  import { nameCode } from "$lib/words";
  import Cell from "$ui/Cell.svelte";
  import Fact from "$ui/Fact.svelte";
  import Facts from "$ui/Facts.svelte";
  import Ref from "$ui/Ref.svelte";
  import Table from "$ui/Table.svelte";
  import AnswerProposal from "./AnswerProposal.svelte";
  import { type Changeable, isPriceChange } from "./proposals";
  import { identifyLine, type Worklist } from "./worklist";
  import WorklistLine from "./WorklistLine.svelte";

  interface Props {
    list: Worklist;
    onanswer: () => Promise<unknown>;
    onchoose: (proposal: Changeable) => void;
  }
  let { list, onanswer, onchoose }: Props = $props();
  const formatAmount = (amount: string) => formatMoney(amount, list.currency);

  function describeOmission({ reason, proposals: count }: Worklist["left_out"][number]): string {
    const texts: Record<string, string> = {
      max_items: t("{count, plural, one {# proposal} other {# proposals}} over the daily task limit", { count }),
      max_spend: t("{count, plural, one {# proposal} other {# proposals}} over the daily budget", { count }),
      cost_unknown: t("{count, plural, one {# proposal} other {# proposals}} of unknown cost", { count }),
      too_long: t("{count, plural, one {# proposal} other {# proposals}} over the list’s size limit", { count }),
      not_compared: t("{count, plural, one {# proposal} other {# proposals}} with too little at stake", { count }),
      accepted: t("{count, plural, one {# proposal} other {# proposals}} accepted", { count }),
      declined: t("{count, plural, one {# proposal} other {# proposals}} declined", { count }),
    };
    return texts[reason] ?? `${nameCode(reason)}: ${count}`;
  }

  function describeStake({ stake, unpriced }: Worklist["items"][number]): string {
    if (!unpriced) return formatAmount(stake);
    return Number(stake) ? t("At least {amount}", { amount: formatAmount(stake) }) : t("Unknown");
  }
</script>

<Facts>
  <Fact label={t("At stake")} figure={formatAmount(list.stake)} />
  <Fact label={t("Purchase cost")} figure={formatAmount(list.spend)}>
    {#if Number(list.max_spend)}
      {t("{spent} of {budget} spent today", {
        spent: formatAmount(list.accepted_spend),
        budget: formatAmount(list.max_spend),
      })}
    {:else if Number(list.accepted_spend)}
      {t("{spent} spent today", { spent: formatAmount(list.accepted_spend) })}
    {/if}
  </Fact>
  <Fact
    label={t("Accepted today")}
    figure={t("{count, number} of {most, number}", { count: list.accepted_items, most: list.max_items })}
  >
    {#if list.accepted_items > list.max_items}{t("This exceeds the daily task limit.")}{/if}
  </Fact>
  <Fact label={t("Omitted")}>
    {#each list.left_out as omission (omission.reason)}<p>{describeOmission(omission)}</p>{:else}{t("Nothing")}{/each}
  </Fact>
</Facts>
<Table
  rows={list.items}
  key={({ kind, from, sku, query }) => JSON.stringify([kind, from, sku, query])}
  empty={t("Nothing more to do today.")}
>
  {#snippet row(item)}
    {const subject = $derived({ ...item, location: list.location })}
    <Cell label={t("To do")} wide>
      <strong>{nameCode(item.kind)}</strong>
      {#if !isPriceChange(item)}
        <div class="inline">
          {#if item.from}<Ref kind="place" id={item.from} /> →{/if}
          <Ref kind="place" id={list.location} />
        </div>
      {/if}
    </Cell>
    <Cell label={t("Goods")} wide>
      {#each item.lines as each, index (index)}
        {const line = $derived({ ...subject, ...each })}
        <WorklistLine {line} listed={list.listed.get(identifyLine(line))} {onchoose} />
      {/each}
    </Cell>
    <Cell label={t("At stake")} numeric value={describeStake(item)} />
    <Cell label={t("Cost")} numeric value={Number(item.spend) ? formatAmount(item.spend) : ""} />
    <Cell label={t("Response")} controls wide>
      <AnswerProposal
        proposal={subject}
        skus={item.from ? item.lines.map((line) => line.sku) : undefined}
        ondone={onanswer}
      />
    </Cell>
  {/snippet}
</Table>
