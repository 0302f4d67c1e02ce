<script lang="ts">
  import ArrowLeftIcon from "@lucide/svelte/icons/arrow-left";
  import MenuIcon from "@lucide/svelte/icons/menu";
  import { linkTo } from "$lib/address";
  import { toError } from "$lib/api";
  import { watchCluster } from "$lib/cluster";
  import { route } from "$lib/route.svelte";
  import { t } from "$lib/translate";
  import Empty from "$ui/Empty.svelte";
  import Failure from "$ui/Failure.svelte";
  import Page from "$ui/Page.svelte";
  import HealthBadge from "./HealthBadge.svelte";
  import NodeWatch from "./NodeWatch.svelte";
  import Search from "./Search.svelte";
  import Sidebar from "./Sidebar.svelte";
  import Toast from "./Toast.svelte";
  import { listSections } from "./sections";

  const offered = listSections();
  const section = $derived(route.section ? offered.find((each) => each.name === route.section) : offered[0]);
  const parent = $derived(offered.find((each) => each.name === section?.under) ?? section);
  const view = $derived(`${route.section}/${route.id}`);
  let main = $state<HTMLElement>();
  let menuOpen = $state(false);

  watchCluster();

  // As after following a link to another document, reading begins at the top.
  $effect(() => {
    void view;
    main?.focus({ preventScroll: true });
    scrollTo(0, 0);
  });
</script>

<svelte:window
  onkeydown={(event) => {
    if (event.key === "Escape") menuOpen = false;
  }}
/>
<div class="shell">
  <header>
    <button class="menu" aria-label={t("Menu")} aria-expanded={menuOpen} onclick={() => (menuOpen = !menuOpen)}>
      <MenuIcon size={18} />
    </button>
    <Search sections={offered} /><HealthBadge />
  </header>
  <aside class={{ open: menuOpen }}>
    <Sidebar sections={offered} current={parent} onchoose={() => (menuOpen = false)} />
  </aside>
  <main class="stack" tabindex="-1" bind:this={main}>
    <NodeWatch />
    {#if parent && (route.id || parent !== section)}<a class="inline muted" href={linkTo(parent.name)}>
        <ArrowLeftIcon size={14} />{parent.title}
      </a>{/if}
    {#key view}<svelte:boundary onerror={(error) => reportError(error)}>
        {#if route.id && section?.Detail}<section.Detail id={route.id} />{:else if section?.Overview}<section.Overview
          />
        {:else}<Page title={t("No such page")}>
            <Empty
              text={t(
                "This page does not exist, or you do not have permission to open it. Choose a page from the menu.",
              )}
            />
          </Page>{/if}
        {#snippet failed(error, retry)}<Failure error={toError(error)} {retry} />{/snippet}
      </svelte:boundary>{/key}
  </main>
</div>
<Toast />

<style>
  .shell {
    --header: 52px;
    --sidebar: 216px;
  }
  header {
    position: sticky;
    z-index: 2;
    top: 0;
    display: flex;
    align-items: center;
    justify-content: space-between;
    gap: 10px;
    height: var(--header);
    padding: 0 12px;
    border-bottom: 1px solid var(--line);
    background: var(--surface);
  }
  aside {
    position: fixed;
    z-index: 3;
    overflow-y: auto;
    background: var(--surface);
  }
  main {
    max-width: 1560px;
    margin: auto;
    padding: 20px 12px 40px;
    outline: none;
  }
  a {
    justify-self: start;
    margin-bottom: -8px;
  }
  @media (width < 860px) {
    aside {
      inset: var(--header) 0 0;
    }
    aside:not(.open),
    .open + main {
      display: none;
    }
  }
  @media (width >= 860px) {
    .shell {
      padding-left: var(--sidebar);
    }
    aside {
      inset: 0 auto 0 0;
      width: var(--sidebar);
      border-right: 1px solid var(--line);
    }
    header,
    main {
      padding-inline: 28px;
    }
    .menu {
      display: none;
    }
  }
</style>
