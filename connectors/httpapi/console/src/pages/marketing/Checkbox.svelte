<script lang="ts">
  let { label, checked = $bindable() }: { label: string; checked?: boolean } = $props();
</script>

<!-- A binding would turn a missing value into false, which would count as an edit. -->
<label>
  <input type="checkbox" {checked} onchange={(event) => (checked = event.currentTarget.checked)} />
  {label}
</label>

<style>
  label {
    grid-template-columns: auto 1fr;
    align-items: center;
    gap: 8px;
    color: var(--text);
    font-size: var(--text-body);
    font-weight: 400;
  }
</style>
