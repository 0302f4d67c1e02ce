<script lang="ts">
  import { get } from "$lib/api";
  import { Poll } from "$lib/poll.svelte";
  import { t } from "$lib/translate";
  import Loaded from "$ui/Loaded.svelte";
  import Checkbox from "./Checkbox.svelte";
  import Choice from "./Choice.svelte";
  import Condition from "./Condition.svelte";
  import type { Edit } from "./edit.svelte";
  import EditDialog from "./EditDialog.svelte";
  import type { Segment } from "./policies";

  let { edit, onclose }: { edit: Edit<Segment>; onclose: () => void } = $props();
  const vocabulary = new Poll(() => get("/v1/condition-terms"), { everyMs: 0 });
  const terms = $derived(vocabulary.value);
  const draft = $derived(edit.draft);
  const consent = $derived({ purpose: draft.purpose, medium: draft.medium, brand: draft.brand });

  function choosePurpose(purpose: string) {
    draft.purpose = purpose;
    if (!purpose) Object.assign(draft, { medium: "", brand: "", live: false }); // each of these needs a consent
  }
</script>

<EditDialog
  {edit}
  {onclose}
  title={t("New segment")}
  consequence={t("All members leave the segment, and reports no longer show it.")}
>
  {#if edit.isNew}
    <label>
      {t("Name (a–z, 0–9, - and _)")}
      <input required maxlength="40" pattern="[a-z0-9_\-]+" bind:value={draft.segment} />
    </label>
  {/if}
  <Loaded from={vocabulary}>
    {#snippet children({ variables })}
      <Condition
        label={t("Condition")}
        use="segment"
        variables={variables.segment ?? []}
        {consent}
        bind:value={draft.when}
      />
    {/snippet}
  </Loaded>
  <div class="fields">
    <Choice
      label={t("Required consent")}
      codes={terms?.purposes}
      unset={t("Nothing")}
      bind:value={() => draft.purpose, choosePurpose}
    />
    {#if draft.purpose}
      <Choice label={t("By medium")} codes={terms?.media} unset={t("In general")} bind:value={draft.medium} />
      <label>
        {t("For brand")}
        <input placeholder={t("In general")} bind:value={draft.brand} />
      </label>
    {/if}
  </div>
  {#if draft.purpose}<Checkbox
      label={t("Publish membership changes to other systems")}
      bind:checked={draft.live}
    />{/if}
</EditDialog>
