<!-- @component Links that set one parameter of the address. The first is the default. -->
<script lang="ts">
  import { route } from "$lib/route.svelte";
  import { nameCode } from "$lib/words";

  interface Props {
    name: string;
    codes: readonly string[];
    nameChoice?: (code: string) => string;
  }
  let { name, codes, nameChoice = nameCode }: Props = $props();
  const current = $derived(route.query[name] ?? codes[0]);
</script>

<nav aria-label={nameCode(name)}>
  {#each codes as code (code)}<a href={route.linkWith({ [name]: code })} aria-current={code === current}>
      {nameChoice(code || "all")}
    </a>{/each}
</nav>

<style>
  nav {
    display: flex;
    gap: 20px;
    overflow-x: auto;
    box-shadow: inset 0 -1px var(--line);
  }
  a {
    padding: 8px 2px;
    border-bottom: 2px solid transparent;
    color: var(--muted);
    white-space: nowrap;
    text-decoration: none;
    outline-offset: -2px;
  }
  a:hover,
  [aria-current="true"] {
    color: var(--text);
  }
  [aria-current="true"] {
    border-color: var(--accent);
  }
</style>
