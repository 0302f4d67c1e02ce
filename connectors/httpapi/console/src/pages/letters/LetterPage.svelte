<script lang="ts">
  import { linkTo } from "$lib/address";
  import { get } from "$lib/api";
  import { Poll } from "$lib/poll.svelte";
  import type { RefKind } from "$lib/references";
  import { route } from "$lib/route.svelte";
  import { t } from "$lib/translate";
  import { nameCode } from "$lib/words";
  import Card from "$ui/Card.svelte";
  import Fact from "$ui/Fact.svelte";
  import Facts from "$ui/Facts.svelte";
  import Loaded from "$ui/Loaded.svelte";
  import Page from "$ui/Page.svelte";
  import Ref from "$ui/Ref.svelte";
  import Time from "$ui/Time.svelte";
  import Advice from "./Advice.svelte";
  import Dismiss from "./Dismiss.svelte";
  import Redrive from "./Redrive.svelte";

  let { id }: { id: string } = $props();
  const answer = new Poll(() => get("/v1/dead-letters/{id}", { id }), { everyMs: 0 });
  const kinds: Record<string, RefKind> = { order: "order", sku: "item", location: "place" };
  const returnToList = () => route.id === answer.value?.id && route.open(linkTo("dead-letters"));

  function nameField(name: string): string {
    const [, index, field] = /^lines\[(\d+)\]\.(.+)/.exec(name) ?? [];
    const line = Number(index) + 1;
    if (field === "line") return t("Number of line {line}", { line });
    if (field) return t("{field} of line {line}", { field: nameCode(field), line });
    return name === "field" ? t("Invalid field") : nameCode(name);
  }
</script>

<Page title={answer.value ? nameCode(answer.value.code) : t("Dead letter")} about={t("Dead letter {id}", { id })}>
  {#snippet actions()}
    {#if answer.value}<Redrive {id} ondone={returnToList} /><Dismiss {id} ondone={returnToList} />{/if}
  {/snippet}
  <Loaded from={answer}>
    {#snippet children({ cause, ...letter })}<Advice code={letter.code} />
      <Card title={t("Origin")}>
        <Facts>
          <Fact label={t("Event")}>{letter.type || t("Unreadable")}</Fact><Fact label={t("Event id")}>
            {cause.id || "–"}
          </Fact><Fact label={t("Sender")}>
            {cause.source || "–"}
          </Fact><Fact label={t("Received via")}>
            {cause.topic
              ? t("{topic}, partition {partition}, offset {offset}", {
                  topic: cause.topic,
                  partition: cause.partition,
                  offset: cause.offset,
                })
              : t("The API")}
          </Fact><Fact label={t("Failed in stage")}>{letter.stage}</Fact><Fact label={t("Time")}>
            <Time at={letter.log_time} />
          </Fact>
        </Facts>
      </Card>
      <Card title={t("Event fields")}>
        <Facts>
          {#each letter.fields as { name, value }, index (index)}{const kind = $derived(
              kinds[name.replace(/.*\./, "")],
            )}<Fact label={nameField(name)}>
              {#if kind}<Ref {kind} id={value} />{:else}{value}{/if}
            </Fact>{:else}<Fact label={t("Key")}>{letter.key || "–"}</Fact>{/each}
        </Facts>
      </Card>
      {#if letter.payload}
        <Card title={t("Stored message")}><pre>{JSON.stringify(letter.payload, null, 2)}</pre></Card>
      {/if}{/snippet}
  </Loaded>
</Page>

<style>
  pre {
    margin: 0;
    padding: var(--gap);
    white-space: pre-wrap;
    overflow-wrap: anywhere;
  }
</style>
