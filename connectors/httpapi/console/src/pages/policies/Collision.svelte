<!-- @component What was published while a draft was being edited. The draft must take that in before it is published. -->
<script lang="ts">
  import type { Schemas } from "$lib/api";
  import { t } from "$lib/translate";
  import Card from "$ui/Card.svelte";
  import Form from "$ui/Form.svelte";
  import Notice from "$ui/Notice.svelte";
  import VerifiedAuthor from "$ui/VerifiedAuthor.svelte";
  import Changes from "./Changes.svelte";
  import { findNewest, type Draft } from "./draft.svelte";
  import { describeVersion } from "./settings";

  let { draft, policy }: { draft: Draft; policy: Schemas["Policy"] } = $props();
  const seen = $derived(draft.seen.current);
  const newer = $derived(policy.history.filter(({ version }) => version > findNewest(draft.seen).version));

  async function catchUp() {
    await draft.catchUp(policy);
    return undefined;
  }
</script>

<Card title={t("Newer versions")}>
  <div class="padded">
    <Notice tone="bad" title={t("The policy has changed since you started editing. Your draft is kept.")}>
      {#each newer as entry (entry.version)}
        <p>
          <strong>
            {entry.shadow
              ? t("Version {version} (shadow)", { version: entry.version })
              : t("Version {version}", { version: entry.version })}
          </strong>
          · {describeVersion(entry)}
          <VerifiedAuthor author={entry.verified_author} />
        </p>
      {/each}
    </Notice>
  </div>
  {#if policy.current.version !== seen.version}
    <Changes before={seen} after={policy.current} beforeLabel={t("When you started")} afterLabel={t("Active")} />
  {/if}
  <div class="padded">
    <Form submit={draft.isRollback ? t("Roll this back too") : t("Merge into my draft")} run={catchUp} />
  </div>
</Card>
