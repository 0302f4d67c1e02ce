<!-- @component Shows an answer once it is there, and otherwise why it is not. -->
<script lang="ts" generics="T">
  import type { Snippet } from "svelte";
  import { Poll } from "$lib/poll.svelte";
  import { t } from "$lib/translate";
  import Failure from "./Failure.svelte";

  let { from, children }: { from: Poll<T>; children: Snippet<[T]> } = $props();
</script>

{#if from.error}<Failure error={from.error} retry={from.refresh} outdated={from.value !== undefined} />{/if}
{#if from.value !== undefined}
  {@render children(from.value)}
  {#if from.isAudited}<div class="inline spread padded">
      <small>{t("Access to customer data is audited, so this view does not refresh automatically.")}</small>
      <button onclick={from.refresh}>{t("Refresh")}</button>
    </div>{/if}
{:else if !from.error}<div class="stack padded" role="progressbar" aria-label={t("Loading")}>
    <span></span>
    <span></span>
    <span></span>
  </div>{/if}

<style>
  span {
    height: 14px;
    border-radius: var(--radius-small);
    background: var(--line);
  }
  span:last-child {
    width: 60%;
  }
</style>
