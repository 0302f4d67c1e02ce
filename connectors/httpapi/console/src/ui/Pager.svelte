<script lang="ts">
  import ChevronRightIcon from "@lucide/svelte/icons/chevron-right";
  import { route } from "$lib/route.svelte";
  import { t } from "$lib/translate";

  interface Props {
    next?: string;
    /** The parameter of the address that holds the page. A view with two lists needs two. */
    name?: string;
  }
  let { next, name = "after" }: Props = $props();

  /** Reading goes on at the top of this list, which may be far down the page. */
  function onclick({ currentTarget }: { currentTarget: Element }) {
    const card = currentTarget.closest("section");
    card?.focus({ preventScroll: true });
    card?.scrollIntoView();
  }
</script>

{#if next || route.query[name]}<div class="inline pager">
    {#if route.query[name]}<a class="button" href={route.linkWith({ [name]: undefined })} {onclick}>
        {t("First page")}
      </a>{/if}
    {#if next}<a class="button" href={route.linkWith({ [name]: next })} {onclick}>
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
