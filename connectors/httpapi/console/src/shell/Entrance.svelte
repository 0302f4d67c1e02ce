<!-- @component Frames what is shown before the console is open. -->
<script lang="ts">
  import type { Snippet } from "svelte";
  import Card from "$ui/Card.svelte";
  import Brand from "./Brand.svelte";
  import LanguageChoice from "./LanguageChoice.svelte";

  let { children }: { children: Snippet } = $props();
</script>

<main class="padded">
  <Card>
    <div class="stack content">
      <div class="inline spread"><Brand /><LanguageChoice /></div>
      {@render children()}
    </div>
  </Card>
</main>

<style>
  main {
    max-width: 420px;
    margin: 14vh auto 0;
  }
  .content {
    padding: 28px;
  }
</style>
