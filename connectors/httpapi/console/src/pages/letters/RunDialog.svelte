<!-- @component Redrives or dismisses all dead letters of one reason, and accounts for each. -->
<script lang="ts">
  import { onDestroy, untrack } from "svelte";
  import { formatNumber, formatSentence } from "$lib/format";
  import { t } from "$lib/translate";
  import { nameCode } from "$lib/words";
  import Bar from "$ui/Bar.svelte";
  import Dialog from "$ui/Dialog.svelte";
  import Notice from "$ui/Notice.svelte";
  import { LetterRun, type LetterAction } from "./run.svelte";

  interface Props {
    action: LetterAction;
    code: string;
    onchange: () => unknown;
    onclose: () => void;
  }
  let { action, code, onchange, onclose }: Props = $props();
  const run = untrack(() => new LetterRun(action, code));
  const wordings = $derived({
    redrive: {
      title: t("Redrive all: {reason}", { reason: nameCode(code) }),
      intro: t(
        "Fix the cause first. Each dead letter with this reason is retried once, oldest first. An event that fails again becomes a new dead letter.",
      ),
      start: t("Start"),
      running: t("Redriving…"),
      refused: t("Could not be redriven"),
      uncounted: t(
        "The last request may have redriven more dead letters than are counted here. It is safe to continue.",
      ),
      incomplete: t("There were too many dead letters for one run. Redrive again to retry the rest."),
      results: [
        { name: t("Applied"), count: run.count("applied", "duplicate"), isAlwaysShown: true },
        { name: t("Ignored (unused event type)"), count: run.count("ignored") },
        { name: t("Failed again"), count: run.count("dead_letter"), isAlwaysShown: true, outcome: "dead_letter" },
      ],
    },
    dismiss: {
      title: t("Dismiss all: {reason}", { reason: nameCode(code) }),
      intro: t("Each dead letter with this reason is deleted, and its event is not applied. This can’t be undone."),
      start: t("Dismiss all"),
      running: t("Dismissing…"),
      refused: t("Could not be dismissed"),
      uncounted: t(
        "The last request may have dismissed more dead letters than are counted here. It is safe to continue.",
      ),
      incomplete: t("There were too many dead letters for one run. Dismiss again to delete the rest."),
      results: [{ name: t("Dismissed"), count: run.count("dismissed"), isAlwaysShown: true, outcome: undefined }],
    },
  });
  const wording = $derived(wordings[action]);
  const needsConfirmation = $derived(action === "dismiss" && run.state === "ready");
  const isBusy = $derived(run.state === "running" || run.state === "stopping");
  const progress = $derived(t("{tried, number} of {total, number} tried", { tried: run.tried, total: run.total }));
  const headings = $derived({
    ready: "",
    running: wording.running,
    stopping: t("Stopping…"),
    stopped: t("Stopped"),
    ended: t("Finished"),
  });
  const rows = $derived(
    [
      ...wording.results,
      { name: wording.refused, count: run.count("refused"), isAlwaysShown: true, outcome: "refused" },
      { name: t("Not confirmed by the cluster"), count: run.count("unknown") },
      {
        name: t("Already removed, or response lost"),
        count: run.state === "ended" ? run.total - run.tried : 0,
      },
    ].filter((row) => row.count || row.isAlwaysShown),
  );

  async function resumeRun() {
    await run.resume();
    onchange();
  }

  onDestroy(() => run.stop());
</script>

<Dialog title={wording.title} {onclose}>
  {#if run.state === "ready"}
    <p>{wording.intro}</p>
  {:else}
    <div class="progress">
      <p class="inline spread" role="status">
        <strong>{headings[run.state]}</strong>
        {#if run.total || run.state === "ended"}<span class="muted figures">{progress}</span>{/if}
      </p>
      <Bar parts={[{ name: t("Progress"), size: run.tried, text: progress }]} scale={run.total} />
    </div>
    <dl>
      {#each rows as { name, count, outcome } (name)}
        <div>
          <dt>{name}</dt>
          <dd class={["figures", { failed: outcome && count > 0 }]}><strong>{formatNumber(count)}</strong></dd>
          {#each run.counts.filter((each) => each.outcome === outcome) as reason (reason.code)}
            <dd class="reason"><small>{nameCode(reason.code ?? "")} · {formatNumber(reason.count)}</small></dd>
          {/each}
        </div>
      {/each}
    </dl>
  {/if}
  {#if run.error}
    <Notice tone="bad" title={formatSentence(run.error.message)}>
      <p>{wording.uncounted}</p>
    </Notice>
  {:else if run.state === "ended" && !run.isComplete}
    <Notice tone="warn" title={wording.incomplete} />
  {/if}
  <div class="inline">
    <!-- It stays one button while the run goes on, so that it keeps the focus. -->
    <button
      class={{ primary: !isBusy, destructive: needsConfirmation }}
      onclick={isBusy ? () => run.stop() : run.state === "ended" ? onclose : resumeRun}
    >
      {#if isBusy}{t("Stop")}
      {:else if run.state === "ready"}{wording.start}
      {:else if run.state === "stopped"}{t("Continue")}
      {:else}{t("Done")}{/if}
    </button>
    {#if needsConfirmation}<button onclick={onclose}>{t("Keep them")}</button>{/if}
  </div>
</Dialog>

<style>
  .progress {
    display: grid;
    gap: 6px;
  }
  dl > div {
    display: grid;
    grid-template-columns: minmax(0, 1fr) auto;
    column-gap: var(--gap);
    padding: 8px 0;
    border-bottom: 1px solid var(--line);
  }
  .failed {
    color: var(--bad);
  }
  .reason {
    grid-column: 1 / -1;
  }
</style>
