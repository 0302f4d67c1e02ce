<!-- @component Edits, checks, backtests and publishes a draft. A rollback is a draft that begins as an earlier version. -->
<script lang="ts">
  import { untrack } from "svelte";
  import { linkTo } from "$lib/address";
  import { get, type Schemas } from "$lib/api";
  import { Poll } from "$lib/poll.svelte";
  import { hasStatus } from "$lib/request";
  import { route } from "$lib/route.svelte";
  import { t } from "$lib/translate";
  import { isRefusal } from "$lib/write";
  import Card from "$ui/Card.svelte";
  import Empty from "$ui/Empty.svelte";
  import Form from "$ui/Form.svelte";
  import Loaded from "$ui/Loaded.svelte";
  import Notice from "$ui/Notice.svelte";
  import Backtest from "./Backtest.svelte";
  import Changes from "./Changes.svelte";
  import Collision from "./Collision.svelte";
  import { discardDraft, findNewest, openDraft } from "./draft.svelte";
  import DraftText from "./DraftText.svelte";
  import type { PolicyVersion } from "./settings";

  interface Props {
    policy: Schemas["Policy"];
    /** The version to roll back to. */
    start?: PolicyVersion;
    refresh: () => Promise<void>;
  }
  let { policy, start, refresh }: Props = $props();
  const draft = untrack(() => openDraft(policy, start));
  const { name } = draft.seen.current;
  /** A newer version may then be this editor's own. */
  let isPublishing = $state(false);
  /** So it may after a lost answer. Publishing again finds that out, and overwrites nothing. */
  let isAnswerLost = $state(false);
  const isOutdated = $derived(
    !isPublishing && !isAnswerLost && findNewest(policy).version > findNewest(draft.seen).version,
  );

  const opened = new Poll(() => draft.open().then(() => true), { everyMs: 0 });

  function closeEditor() {
    discardDraft(draft);
    if (route.id === name) route.open(linkTo("policies", name));
  }

  async function checkDraft() {
    await Promise.all([draft.checkText(), refresh()]);
    return undefined;
  }

  async function publishDraft() {
    const { document } = draft;
    if (!document) return; // the button is disabled
    // Before its upgrade a cluster overwrites whatever there is, so the console looks as late as it can.
    if (!draft.check?.takesExpectedVersion) {
      const latest = await get("/v1/policies/{name}", { name }); // unlike a refresh, this fails if the node can't tell
      await refresh();
      if (!isOutdated && findNewest(latest).version > findNewest(draft.seen).version)
        throw new Error(t("The policy has changed since you started editing. Your draft is kept."));
    }
    if (isOutdated) return;
    isPublishing = true;
    try {
      const version = await draft.publish(document);
      await refresh();
      closeEditor();
      return draft.isShadow
        ? t("Version {version} is published as a shadow policy.", { version })
        : t("Version {version} is published.", { version });
    } catch (error) {
      isAnswerLost = Boolean(draft.check?.takesExpectedVersion) && !isRefusal(error);
      if (!hasStatus(error, 409)) throw error;
      await refresh();
      // Otherwise the collision is shown, with more than the node's sentence says.
      if (findNewest(policy).version <= findNewest(draft.seen).version) throw error;
    } finally {
      isPublishing = false;
    }
  }
</script>

<!-- The collision itself stands beside the button that it stops, which may be far below. -->
{#if isOutdated}<Notice tone="warn" title={t("There is a newer version. Merge it into your draft below.")} />{/if}
<div class="halves">
  <Card
    title={start ? t("Draft from version {version}", { version: start.version }) : t("Draft")}
    about={t("The draft replaces the whole policy. Nothing changes until you publish it.")}
  >
    <div class="padded">
      <Loaded from={opened}>
        <Form submit={t("Check")} run={checkDraft}>
          <DraftText bind:text={draft.text} faults={draft.check?.faults ?? []} />
          {#snippet actions()}
            <button type="button" onclick={closeEditor}>{t("Discard the draft")}</button>
          {/snippet}
        </Form>
      </Loaded>
    </div>
  </Card>
  <div class="stack">
    <Card title={t("Difference")} about={t("What publishing the draft would change.")}>
      {#if draft.document && draft.check?.document}
        <Changes before={policy.current} after={draft.check.document} afterLabel={t("Draft")} />
      {:else}
        <Empty text={t("The changes appear after the draft passes the check.")} />
      {/if}
    </Card>
    <Backtest {name} document={draft.document} />
    {#if isOutdated}<Collision {draft} {policy} />{/if}
    <Card title={t("Publication")}>
      <div class="padded">
        <Form submit={t("Publish")} run={publishDraft} disabled={!draft.document || isOutdated}>
          {#if draft.clashes.length}
            <Notice tone="warn" title={t("Another user also changed these settings")}>
              <ul>
                {#each draft.clashes as path (path)}<li><code>{path}</code></li>{/each}
              </ul>
              <p>
                {t(
                  "The draft keeps your values, so publishing overwrites the other user’s values. Review the difference first.",
                )}
              </p>
            </Notice>
          {/if}
          {#if policy.shadow}
            <Notice
              tone="info"
              title={t("Publishing ends the shadow comparison of version {version}.", {
                version: policy.shadow.policy.version,
              })}
            />
          {/if}
          <label>
            {t("Your name")}
            <input bind:value={draft.author} maxlength="200" />
          </label>
          <label>
            {t("Reason for the change")}
            <input bind:value={draft.comment} maxlength="300" />
          </label>
          {#if name === "allocation"}
            <label class="choice">
              <input type="checkbox" bind:checked={draft.isShadow} />
              {t("Publish as a shadow policy, which affects no orders")}
            </label>
          {/if}
        </Form>
      </div>
    </Card>
  </div>
</div>

<style>
  .halves {
    align-items: start;
  }
  @media (width >= 1100px) and (height >= 800px) {
    .halves > :global(section) {
      position: sticky;
      top: 68px; /* below the header */
    }
  }
  ul {
    padding-left: 1.2em;
    list-style: disc;
  }
  .choice {
    display: flex;
    align-items: center;
    gap: 8px;
    color: var(--text);
    font-size: inherit;
    font-weight: 400;
  }
</style>
