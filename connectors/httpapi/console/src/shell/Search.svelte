<script lang="ts">
  import SearchIcon from "@lucide/svelte/icons/search";
  import { linkTo } from "$lib/address";
  import { Poll } from "$lib/poll.svelte";
  import { route } from "$lib/route.svelte";
  import { session } from "$lib/session.svelte";
  import { reportOutcome } from "$lib/toast.svelte";
  import { t } from "$lib/translate";
  import { nameCode } from "$lib/words";
  import Empty from "$ui/Empty.svelte";
  import Failure from "$ui/Failure.svelte";
  import { type Match, findMatches } from "./matches";
  import type { Section } from "./sections";

  let { sections }: { sections: Section[] } = $props();
  let dialog: HTMLDialogElement;
  let text = $state("");
  let settled = $state("");
  let active = $state(0);

  const found = new Poll(() => findMatches(settled), { everyMs: 0 });
  const typed = $derived(text.trim());
  const things = $derived(typed === settled ? found.value : undefined);
  const pages = $derived(
    sections.filter((each) => each.Overview && each.title.toLowerCase().includes(typed.toLowerCase())),
  );
  const matches: Match[] = $derived([
    ...pages.map((page) => ({ kind: "page", text: page.title, link: linkTo(page.name) })),
    ...(things ?? []),
  ]);

  $effect(() => {
    const next = typed;
    const timer = setTimeout(() => (settled = next), 200);
    return () => clearTimeout(timer);
  });

  function openSearch() {
    text = "";
    active = 0;
    dialog.showModal();
  }

  function handleShortcut(event: KeyboardEvent) {
    const isTyping = event.target instanceof Element && event.target.matches("input, textarea");
    if ((event.key === "k" && (event.ctrlKey || event.metaKey)) || (event.key === "/" && !isTyping)) {
      event.preventDefault();
      openSearch();
    }
  }

  function openMatch({ link }: Match) {
    dialog.close();
    void reportOutcome(async () => {
      route.open(typeof link === "string" ? link : await link());
      return "";
    });
  }

  function onkeydown(event: KeyboardEvent) {
    const match = matches[active];
    if (!match || event.isComposing) return;
    if (event.key === "Enter") openMatch(match);
    else if (event.key === "ArrowDown") active = (active + 1) % matches.length;
    else if (event.key === "ArrowUp") active = (active || matches.length) - 1;
    else return;
    event.preventDefault();
    document.getElementById(`match-${active}`)?.scrollIntoView({ block: "nearest" });
  }
</script>

<svelte:window onkeydown={handleShortcut} />
<button class="opener" aria-keyshortcuts="/ Control+K Meta+K" onclick={openSearch}>
  <SearchIcon size={15} />{t("Search")}
  <kbd aria-hidden="true">/</kbd>
</button>
<dialog bind:this={dialog} aria-label={t("Search")} closedby="any">
  <div class="inline padded">
    <input
      role="combobox"
      aria-label={t("Search")}
      aria-expanded="true"
      aria-controls="matches"
      aria-activedescendant={matches[active] && `match-${active}`}
      autocomplete="off"
      placeholder={session.isRetail
        ? t("An order, a product’s name or SKU, a location, a page, or loyalty:1234")
        : t("A page")}
      bind:value={text}
      oninput={() => (active = 0)}
      {onkeydown}
    />
    <button onclick={() => dialog.close()}>{t("Close")}</button>
  </div>
  <div id="matches" role="listbox" aria-label={t("Matches")}>
    {#each matches as match, index (index)}<button
        id="match-{index}"
        role="option"
        tabindex="-1"
        aria-selected={index === active}
        onclick={() => openMatch(match)}
      >
        {match.text}
        <small>{nameCode(match.kind)}</small>
      </button>{/each}
  </div>
  {#if found.error}<Failure error={found.error} retry={found.refresh} />{:else if !matches.length}<Empty
      text={things ? t("No matches. Try fewer letters.") : t("Searching…")}
    />{/if}
</dialog>

<style>
  .opener {
    flex: 0 1 360px;
    justify-content: start;
    border-color: var(--line);
    background: var(--page);
    color: var(--muted);
  }
  kbd {
    margin-left: auto;
    padding: 0 6px;
    border: 1px solid var(--line-strong);
    border-radius: 4px;
    font-size: var(--text-small);
  }
  dialog {
    width: 580px;
    margin: 10vh auto;
    padding: 0;
    border: 1px solid var(--line);
    border-radius: var(--radius);
    background: var(--surface);
    color: inherit;
    box-shadow: var(--shadow-raised);
  }
  dialog::backdrop {
    background: #0007;
  }
  input {
    flex: 1;
  }
  #matches {
    max-height: 55vh;
    padding: 0 8px 8px;
    overflow-y: auto;
  }
  [role="option"] {
    justify-content: space-between;
    width: 100%;
    border: 0;
    white-space: normal;
  }
  [aria-selected="true"] {
    background: var(--accent-soft);
  }
  @media (pointer: coarse) {
    kbd {
      display: none;
    }
  }
</style>
