<script lang="ts">
  import InboxIcon from "@lucide/svelte/icons/inbox";

  let { text }: { text: string } = $props();
</script>

<div class="muted">
  <InboxIcon size={22} strokeWidth={1.5} />
  <p>{text}</p>
</div>

<style>
  div {
    display: grid;
    justify-items: center;
    gap: 6px;
    max-width: 56ch;
    margin: auto;
    padding: 28px var(--gap);
    text-align: center;
    text-wrap: balance;
  }
</style>
