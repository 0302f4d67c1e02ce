<script lang="ts">
  import { formatMoney, formatQuantity } from "$lib/format";
  import { nameLocation } from "$lib/names";
  import { Poll } from "$lib/poll.svelte";
  import { route } from "$lib/route.svelte";
  import { t } from "$lib/translate";
  import Badge from "$ui/Badge.svelte";
  import Bar from "$ui/Bar.svelte";
  import Card from "$ui/Card.svelte";
  import Cell from "$ui/Cell.svelte";
  import Empty from "$ui/Empty.svelte";
  import Fact from "$ui/Fact.svelte";
  import Facts from "$ui/Facts.svelte";
  import Legend from "$ui/Legend.svelte";
  import Loaded from "$ui/Loaded.svelte";
  import Page from "$ui/Page.svelte";
  import Ref from "$ui/Ref.svelte";
  import Table from "$ui/Table.svelte";
  import Deliveries from "./Deliveries.svelte";
  import QuoteForm from "./QuoteForm.svelte";
  import { requestQuote } from "./quote";
  import { explainReason, listTerms } from "./reasons";

  const answer = new Poll(() => requestQuote(route.query), { everyMs: 0 });
</script>

<Page title={t("Try a quote")} about={t("See how an order would be fulfilled right now. Nothing is reserved.")}>
  <div class="halves">
    <Card title={t("Basket")}><QuoteForm onrepeat={answer.refresh} /></Card>
    <Card title={t("Quote")} about={explainReason(answer.value?.because ?? "")}>
      <Loaded from={answer}>
        {#snippet children(quote)}{#if quote}
            {const parts = $derived(listTerms(quote.cost.terms, quote.cost.currency))}
            <Facts>
              <Fact label={t("Cost to serve")} figure={formatMoney(quote.cost.total, quote.cost.currency)}>
                <div class="stack">
                  <Bar {parts} scale={Number(quote.cost.total)} thick /><Legend
                    names={parts.map((part) => (part.size ? `${part.name} ${part.text}` : ""))}
                  />
                </div>
              </Fact>
            </Facts>
            <Table rows={quote.lines} empty={t("The basket is empty.")}>
              {#snippet row(line)}<Cell label={t("Item")}><Ref kind="item" id={line.sku} /></Cell><Cell
                  label={t("Quantity")}
                  value={line.quantity}
                  decimals={line.decimals}
                /><Cell label={t("Outcome")}>
                  <Badge code={line.outcome} text={line.outcome === "allocated" ? t("Can be allocated") : undefined} />
                </Cell>
                <Cell label={t("From location")} wide>
                  {#each line.parts as part, index (index)}<p>
                      {t("{quantity} from {place}", {
                        quantity: formatQuantity(part.quantity, line.decimals),
                        place: nameLocation(part.location),
                      })}
                    </p>{/each}{explainReason(line.reason)}
                </Cell>{/snippet}
            </Table>
          {:else}<Empty text={t("Choose an item and get the quote.")} />{/if}{/snippet}
      </Loaded>
    </Card>
  </div>
  <Deliveries deliveries={answer.value?.deliveries} />
</Page>
