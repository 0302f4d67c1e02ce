<script lang="ts">
  import { linkTo } from "$lib/address";
  import { get } from "$lib/api";
  import { Poll } from "$lib/poll.svelte";
  import type { RefKind } from "$lib/references";
  import { route } from "$lib/route.svelte";
  import { nameCode } from "$lib/words";
  import Card from "$ui/Card.svelte";
  import Fact from "$ui/Fact.svelte";
  import Facts from "$ui/Facts.svelte";
  import Loaded from "$ui/Loaded.svelte";
  import Page from "$ui/Page.svelte";
  import Ref from "$ui/Ref.svelte";
  import Time from "$ui/Time.svelte";
  import Advice from "./Advice.svelte";
  import Redrive from "./Redrive.svelte";

  let { id }: { id: string } = $props();
  const answer = new Poll(() => get("/v1/dead-letters/{id}", { id }), { everyMs: 0 });
  const kinds: Record<string, RefKind> = { order: "order", sku: "item", location: "place" };

  function nameField(name: string): string {
    const [, index, field] = /^lines\[(\d+)\]\.(.+)/.exec(name) ?? [];
    if (field) return `${field === "line" ? "Number" : nameCode(field)} of line ${Number(index) + 1}`;
    return name === "field" ? "Faulty field" : nameCode(name);
  }
</script>

<Page title={nameCode(answer.value?.code ?? "dead_letter")} about="Dead letter {id}">
  {#snippet actions()}{#if answer.value}<Redrive
        {id}
        ondone={() => route.id === answer.value?.id && route.open(linkTo("dead-letters"))}
      />{/if}{/snippet}
  <Loaded from={answer}>
    {#snippet children({ cause, ...letter })}<Advice code={letter.code} />
      <Card title="Where it came from">
        <Facts>
          <Fact label="Event">{letter.type || "Unreadable"}</Fact><Fact label="Event id">{cause.id || "–"}</Fact><Fact
            label="Sender"
          >
            {cause.source || "–"}
          </Fact><Fact label="Came by">
            {cause.topic ? `${cause.topic}, partition ${cause.partition}, offset ${cause.offset}` : "The API"}
          </Fact><Fact label="Failed in stage">{letter.stage}</Fact><Fact label="Time">
            <Time at={letter.log_time} />
          </Fact>
        </Facts>
      </Card>
      <Card title="What it said">
        <Facts>
          {#each letter.fields as { name, value }, index (index)}{const kind = $derived(
              kinds[name.replace(/.*\./, "")],
            )}<Fact label={nameField(name)}>
              {#if kind}<Ref {kind} id={value} />{:else}{value}{/if}
            </Fact>{:else}<Fact label="Key">{letter.key || "–"}</Fact>{/each}
        </Facts>
        {#if letter.payload}<details class="padded">
            <summary>The stored message, for developers</summary>
            <code>{JSON.stringify(letter.payload, null, 2)}</code>
          </details>{/if}
      </Card>{/snippet}
  </Loaded>
</Page>

<style>
  code {
    white-space: pre-wrap;
  }
</style>
