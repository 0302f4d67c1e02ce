<script lang="ts">
  import { get } from "$lib/api";
  import { Poll } from "$lib/poll.svelte";
  import { route } from "$lib/route.svelte";
  import { nameCode } from "$lib/words";
  import Card from "$ui/Card.svelte";
  import Empty from "$ui/Empty.svelte";
  import Loaded from "$ui/Loaded.svelte";
  import Moment from "$ui/Moment.svelte";
  import Page from "$ui/Page.svelte";
  import Changes from "./Changes.svelte";
  import Settings from "./Settings.svelte";
  import Shadow from "./Shadow.svelte";
  import { policyPurposes } from "./settings";

  let { id }: { id: string } = $props();
  const answer = new Poll((consistency) => get("/v1/policies/{name}", { name: id, history: true, consistency }), {
    everyMs: 10_000,
  });
</script>

<Page title="{nameCode(id)} policy" about={policyPurposes.get(id)}>
  <Loaded from={answer}>
    {#snippet children({ current, history, shadow })}
      {const shown = $derived(history.find((each) => String(each.version) === route.query.version) ?? current)}
      <div class="with-aside">
        <div class="stack">
          {#if shown.version !== current.version}<Card title="How version {shown.version} differs">
              <Changes {current} other={shown} />
            </Card>{:else if shadow}<Shadow {shadow} {current} />{/if}
          <Card
            title={shown.version === current.version ? "In force" : "Not in force"}
            about={shown.version ? `Version ${shown.version}` : "The built-in default"}
          >
            <Settings version={shown} />
          </Card>
        </div>
        <Card title="History">
          {#if history.length}<ol class="padded">
              {#each history as entry, index (index)}<Moment
                  title="Version {entry.version}{entry.shadow ? ', in shadow' : ''}"
                  at={entry.published}
                  tone={entry.version === current.version ? "good" : "neutral"}
                >
                  <span>
                    {[entry.author, entry.comment].filter(Boolean).join(": ") ||
                      (entry.version ? "No comment" : "The built-in default")}
                  </span>
                  <a href={route.linkWith({ version: String(entry.version) })}>Show version {entry.version}</a>
                </Moment>{/each}
            </ol>{:else}<Empty text="Nobody has published a version. Do so with “anabranch policy publish”." />{/if}
        </Card>
      </div>{/snippet}
  </Loaded>
</Page>
