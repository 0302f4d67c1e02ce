<!-- @component Deletes a dead letter without retrying it, after a confirmation. -->
<script lang="ts">
  import Trash2Icon from "@lucide/svelte/icons/trash-2";
  import { post } from "$lib/api";
  import { t } from "$lib/translate";
  import { nameCode } from "$lib/words";
  import Dialog from "$ui/Dialog.svelte";
  import Form from "$ui/Form.svelte";

  let { id, ondone }: { id: string; ondone: () => unknown } = $props();
  let isAsking = $state(false);
  const close = () => (isAsking = false);

  async function dismissLetter() {
    const { outcome, code = "" } = await post("/v1/dead-letters/{id}/dismiss", { params: { id } });
    if (outcome !== "dismissed") {
      throw new Error(t("The dead letter can’t be dismissed: {reason}", { reason: nameCode(code) }));
    }
    close();
    await ondone();
    return t("The dead letter is dismissed.");
  }
</script>

<button type="button" onclick={() => (isAsking = true)}><Trash2Icon size={14} />{t("Dismiss…")}</button>
{#if isAsking}
  <Dialog title={t("Dead letter {id}", { id })} onclose={close}>
    <Form submit={t("Dismiss the dead letter")} run={dismissLetter} destructive>
      <p>{t("The dead letter is deleted, and its event is not applied. This can’t be undone.")}</p>
      {#snippet actions()}<button type="button" onclick={close}>{t("Keep it")}</button>{/snippet}
    </Form>
  </Dialog>
{/if}
