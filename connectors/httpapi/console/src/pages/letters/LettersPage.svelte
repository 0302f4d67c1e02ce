<script lang="ts">
  import RotateCwIcon from "@lucide/svelte/icons/rotate-cw";
  import Trash2Icon from "@lucide/svelte/icons/trash-2";
  import { get } from "$lib/api";
  import { formatNumber, sumBy } from "$lib/format";
  import { Poll } from "$lib/poll.svelte";
  import { route } from "$lib/route.svelte";
  import { session } from "$lib/session.svelte";
  import { t } from "$lib/translate";
  import { nameCode } from "$lib/words";
  import Card from "$ui/Card.svelte";
  import Cell from "$ui/Cell.svelte";
  import List from "$ui/List.svelte";
  import Loaded from "$ui/Loaded.svelte";
  import Page from "$ui/Page.svelte";
  import Ref from "$ui/Ref.svelte";
  import Time from "$ui/Time.svelte";
  import Advice from "./Advice.svelte";
  import Redrive from "./Redrive.svelte";
  import type { LetterAction } from "./run.svelte";
  import RunDialog from "./RunDialog.svelte";

  const reasons = new Poll(() => get("/v1/dead-letter-counts"), { everyMs: 60_000 }); // the node scans for these
  const letters = new Poll(
    async () => {
      const page = await get("/v1/dead-letters", { code: route.query.code, after: route.query.after, limit: 25 });
      return { items: page.dead_letters, next: page.next };
    },
    { personal: true, everyMs: 10_000 },
  );
  const refreshBoth = () => Promise.all([reasons.refresh(), letters.refresh()]);
  let run = $state<{ action: LetterAction; code: string }>();
  const openRun = (action: LetterAction) => (run = { action, code: route.query.code ?? "" });
</script>

<Page
  title={t("Dead letters")}
  about={t("Events that could not be applied. Fix the cause, then redrive the events to retry them.")}
>
  {#snippet actions()}
    {#if route.query.code && letters.value?.items.length && session.allows("/v1/dead-letters/redrive", "post")}
      <button class="primary" onclick={() => openRun("redrive")}>
        <RotateCwIcon size={14} />{t("Redrive all with this reason")}
      </button>
    {/if}
    {#if route.query.code && letters.value?.items.length && session.allows("/v1/dead-letters/dismiss", "post")}
      <button onclick={() => openRun("dismiss")}><Trash2Icon size={14} />{t("Dismiss all with this reason")}</button>
    {/if}
  {/snippet}
  <Loaded from={reasons}>
    {#snippet children({ counts, complete })}<nav class="inline" aria-label={t("Reasons")}>
        {#each [{ code: "", count: sumBy(counts ?? [], (each) => each.count) }, ...(counts ?? [])] as { code, count } (code)}
          {const primary = $derived(code === (route.query.code ?? ""))}
          <a class={["button", { primary }]} aria-current={primary} href={route.linkWith({ code })}>
            {code ? nameCode(code) : t("All reasons")} · {formatNumber(count)}{complete ? "" : "+"}
          </a>{/each}
      </nav>{/snippet}
  </Loaded>
  {#if route.query.code}<Advice code={route.query.code} />{/if}
  <Card>
    <List from={letters} key={(letter) => letter.id} empty={t("There are no dead letters here.")}>
      {#snippet row(letter)}
        <Cell label={t("Reason")} wide><Ref kind="letter" id={letter.id} text={nameCode(letter.code)} /></Cell><Cell
          label={t("Event")}
          value={nameCode(letter.type)}
        /><Cell label={t("About")} value={letter.key || letter.cause.id} /><Cell label={t("Time")}>
          <Time at={letter.log_time} />
        </Cell><Cell label={t("Action")} wide numeric controls>
          <Redrive id={letter.id} ondone={refreshBoth} />
        </Cell>{/snippet}
    </List>
  </Card>
</Page>
{#if run}<RunDialog {...run} onchange={refreshBoth} onclose={() => (run = undefined)} />{/if}
