<!-- @component The form that creates, changes or removes one entry. -->
<script lang="ts" generics="T extends object">
  import type { Snippet } from "svelte";
  import { t } from "$lib/translate";
  import Dialog from "$ui/Dialog.svelte";
  import Form from "$ui/Form.svelte";
  import type { Edit } from "./edit.svelte";

  interface Props {
    edit: Edit<T>;
    /** Of a new entry. */
    title: string;
    /** What removing the entry does. */
    consequence: string;
    /** Returns a sentence to add to the confirmation, for one who saves before the form's own warning appears. */
    warn?: () => Promise<string>;
    onclose: () => void;
    children: Snippet;
  }
  let { edit, title, consequence, warn, onclose, children }: Props = $props();
  let isRemoving = $state(false);

  async function saveEntry() {
    const { name } = edit;
    await edit.save();
    const warning = (await warn?.()) ?? "";
    onclose();
    return `${t("Saved “{name}”.", { name })} ${warning}`.trim();
  }

  async function removeEntry() {
    const { name } = edit;
    await edit.remove();
    onclose();
    return t("Removed “{name}”.", { name });
  }
</script>

<Dialog title={edit.isNew ? title : t("Edit {name}", { name: edit.name })} {onclose}>
  <Form submit={t("Save")} run={saveEntry}>
    <div class="stack">{@render children()}</div>
    {#snippet actions()}
      {#if !edit.isNew}<button type="button" onclick={() => (isRemoving = true)}>{t("Remove…")}</button>{/if}
    {/snippet}
  </Form>
</Dialog>
{#if isRemoving}
  <Dialog title={t("Remove {name}", { name: edit.name })} onclose={() => (isRemoving = false)}>
    <Form submit={t("Remove")} run={removeEntry} destructive>
      <p>{consequence}</p>
      {#snippet actions()}<button type="button" onclick={(event) => event.currentTarget.closest("dialog")?.close()}>
          {t("Keep it")}
        </button>{/snippet}
    </Form>
  </Dialog>
{/if}

<style>
  div :global(.fields) {
    grid-template-columns: repeat(auto-fit, minmax(170px, 1fr));
  }
</style>
