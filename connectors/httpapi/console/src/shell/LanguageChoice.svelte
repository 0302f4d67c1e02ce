<script lang="ts">
  import LanguagesIcon from "@lucide/svelte/icons/languages";
  import { changeLanguage, language, languages, t } from "$lib/translate";
</script>

<div>
  <LanguagesIcon size={16} />
  <select aria-label={t("Language")} bind:value={() => language, changeLanguage}>
    {#each languages as [tag, name] (tag)}<option value={tag} lang={tag}>{name}</option>{/each}
  </select>
</div>

<style>
  div {
    position: relative;
    display: grid;
    align-items: center;
  }
  div > :global(svg) {
    position: absolute;
    left: 10px;
    pointer-events: none;
  }
  select {
    padding-left: 30px;
    font-weight: 500;
  }
</style>
