<!-- @component A button that runs one request at a time, and reports what came of it. -->
<script lang="ts">
  import type { Snippet } from "svelte";
  import { reportOutcome } from "$lib/toast.svelte";

  let { run, children }: { run: () => Promise<string>; children: Snippet } = $props();
  let busy = $state(false);

  async function onclick(event: MouseEvent) {
    // By the second click of a double click, the next row may have moved under the pointer.
    if (event.detail > 1) return;
    busy = true;
    await reportOutcome(run);
    busy = false;
  }
</script>

<button type="button" disabled={busy} {onclick}>{@render children()}</button>
