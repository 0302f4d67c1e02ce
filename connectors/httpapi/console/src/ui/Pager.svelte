<script lang="ts">
  import ChevronRightIcon from "@lucide/svelte/icons/chevron-right";
  import { route } from "$lib/route.svelte";
  import { t } from "$lib/translate";

  let { next }: { next?: string } = $props();
</script>

{#if next || route.query.after}<div class="inline pager">
    {#if route.query.after}<a class="button" href={route.linkWith({})}>{t("First page")}</a>{/if}
    {#if next}<a class="button" href={route.linkWith({ after: next })}>
        {t("Next page")}
        <ChevronRightIcon size={14} />
      </a>{/if}
  </div>{/if}

<style>
  div {
    justify-content: end;
    padding: 10px var(--gap);
    border-top: 1px solid var(--line);
  }
</style>
