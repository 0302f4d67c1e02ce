<script lang="ts">
  import Tick from "$ui/Tick.svelte";

  let { label, checked = $bindable() }: { label: string; checked?: boolean } = $props();
</script>

<!-- A binding would turn a missing value into false, which would count as an edit. -->
<Tick {label}>
  <input type="checkbox" {checked} onchange={(event) => (checked = event.currentTarget.checked)} />
</Tick>
