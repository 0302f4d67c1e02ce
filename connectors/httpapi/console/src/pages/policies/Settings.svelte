<script lang="ts">
  import Fact from "$ui/Fact.svelte";
  import Facts from "$ui/Facts.svelte";
  import { type PolicyVersion, listSettings } from "./settings";

  let { version }: { version: PolicyVersion } = $props();
  const settings = $derived(listSettings(version));
  const topicOf = (group: string) => group.split(" › ")[0];
  const groups = $derived([...new Set(settings.map((setting) => setting.group))]);
  let opened = $state<Record<string, boolean>>({});
</script>

{#snippet facts(group: string)}<Facts>
    {#each settings.filter((setting) => setting.group === group) as { name, text }, index (index)}<Fact label={name}>
        {text}
      </Fact>{/each}
  </Facts>{/snippet}

{#if groups.includes("")}{@render facts("")}{/if}
<div class="divided">
  {#each new Set(groups.map(topicOf)) as topic (topic)}{#if topic}<details bind:open={opened[topic]}>
        <summary>{topic}</summary>
        {#if opened[topic]}{#each groups.filter((group) => topicOf(group) === topic) as group (group)}{#if group !== topic}<h3>
                {group}
              </h3>{/if}{@render facts(group)}{/each}{/if}
      </details>{/if}{/each}
</div>

<style>
  h3 {
    padding: var(--gap) var(--gap) 0;
  }
</style>
