<script lang="ts">
  import LogOutIcon from "@lucide/svelte/icons/log-out";
  import SunMoonIcon from "@lucide/svelte/icons/sun-moon";
  import { linkTo } from "$lib/address";
  import { nameLocation } from "$lib/names";
  import { session } from "$lib/session.svelte";
  import { theme } from "$lib/theme.svelte";
  import { t } from "$lib/translate";
  import Brand from "./Brand.svelte";
  import LanguageChoice from "./LanguageChoice.svelte";
  import type { Section } from "./sections";

  let { sections, current, onchoose }: { sections: Section[]; current?: Section; onchoose: () => void } = $props();
  const entries = $derived(sections.filter((section) => section.group));
  const otherTheme = $derived(theme.name === "dark" ? t("Light theme") : t("Dark theme"));
</script>

<div class="sidebar">
  <Brand />
  <nav aria-label={t("Pages")}>
    {#each entries as entry, index (entry.name)}
      {#if entry.group !== entries[index - 1]?.group}<small>{entry.group}</small>{/if}
      <a href={linkTo(entry.name)} aria-current={entry.name === current?.name && "page"} onclick={onchoose}>
        <entry.Symbol size={16} />{entry.title}
      </a>{/each}
  </nav>
  {#if session.hasToken}
    <div class="row">
      <div>
        <strong>{session.caller?.name}</strong>
        <p class="muted">{session.caller?.locations?.map(nameLocation).join(", ") ?? t("All locations")}</p>
        {#if session.caller?.brands}
          <p class="muted">{t("Brands: {brands}", { brands: session.caller.brands.join(", ") })}</p>
        {/if}
      </div>
      <button aria-label={t("Sign out")} title={t("Sign out")} onclick={() => session.changeToken()}>
        <LogOutIcon size={16} />
      </button>
    </div>
  {/if}
  <div class="row">
    <LanguageChoice />
    <button aria-label={otherTheme} title={otherTheme} onclick={theme.toggle}><SunMoonIcon size={16} /></button>
  </div>
  <small>
    {t("Times are in {zone}", { zone: Intl.DateTimeFormat().resolvedOptions().timeZone })}
    <br />
    <a href="console-licences.txt">{t("Licences")}</a>
  </small>
</div>

<style>
  .sidebar {
    display: flex;
    flex-direction: column;
    gap: 8px;
    min-height: 100%;
    padding: 13px 18px;
  }
  .row {
    display: grid;
    grid-template-columns: minmax(0, 1fr) auto;
    align-items: center;
    gap: 8px;
  }
  strong {
    overflow-wrap: anywhere;
  }
  nav {
    flex: 1;
    margin-inline: -8px;
    small {
      display: block;
      padding: 18px 8px 4px;
    }
    a {
      display: flex;
      align-items: center;
      gap: 10px;
      padding: 5px 8px;
      border-radius: var(--radius-small);
      color: var(--text);
      text-decoration: none;
    }
    a:hover {
      background: var(--sunken);
    }
    a[aria-current="page"] {
      background: var(--accent-soft);
      color: var(--accent);
    }
  }
  @media (pointer: coarse) {
    nav a {
      padding-block: 10px;
    }
  }
</style>
