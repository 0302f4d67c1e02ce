<!-- @component Lives the archive again under a draft, or says why that can't be done. -->
<script lang="ts">
  import { onDestroy } from "svelte";
  import { buildAddress, get, post, sendRequest, type Schemas } from "$lib/api";
  import { useCluster } from "$lib/cluster";
  import { formatShare } from "$lib/format";
  import { hasStatus } from "$lib/request";
  import { session } from "$lib/session.svelte";
  import { t, translateSentence } from "$lib/translate";
  import Action from "$ui/Action.svelte";
  import Bar from "$ui/Bar.svelte";
  import Card from "$ui/Card.svelte";
  import Form from "$ui/Form.svelte";
  import Notice from "$ui/Notice.svelte";
  import BacktestResult from "./BacktestResult.svelte";
  import type { PolicyDocument } from "./settings";

  type Status = Schemas["BacktestBody"];

  let { name, document }: { name: string; document?: PolicyDocument } = $props();
  const cluster = useCluster();
  let from = $state("");
  let status = $state.raw<Status>();
  let tested = $state("");
  let isShown = true;

  const obstacle = $derived.by(() => {
    if (name !== "allocation" && name !== "actions")
      return t("Only the allocation and actions policies can be backtested.");
    if (cluster.value && !cluster.value.archive) return t("A backtest needs an archive, and this node has none.");
    if (cluster.value?.archive?.encrypted)
      return t("The archive is encrypted, so no node can read it. Run “anabranch backtest” with its secret key.");
    if (!session.allows("/v1/backtests", "post"))
      return t("A backtest needs a token with the roles “operate”, “stock”, “orders” and “customers”.");
  });

  /** Only one node knows a backtest, so behind a load balancer the others answer 404. */
  async function askOwner<T>(ask: () => Promise<T>): Promise<T> {
    for (let attempt = 1; ; attempt++) {
      try {
        return await ask();
      } catch (error) {
        if (!hasStatus(error, 404) || attempt === 20) throw error;
      }
    }
  }

  const cancelBacktest = (id: string) =>
    askOwner(() => sendRequest(buildAddress("/v1/backtests/{id}", { id }), { method: "DELETE" }));

  async function runBacktest() {
    // One that still runs has only lost its connection, and is followed again.
    if (status?.state !== "running") {
      tested = JSON.stringify(document);
      const policies = [{ name: "draft", policy: document }];
      const body = { policies, from: from ? new Date(from).toISOString() : undefined, differences: 5 };
      status = undefined;
      status = (await post("/v1/backtests", { body })) as Status;
    }
    const { id } = status;
    try {
      // Each request waits up to a second for the end.
      while (isShown && status.state === "running") status = await askOwner(() => get("/v1/backtests/{id}", { id }));
    } catch (error) {
      if (hasStatus(error, 404)) status = undefined; // its node has restarted
      throw error;
    }
    if (status.state === "failed")
      throw new Error(t("The backtest has failed: {reason}", { reason: translateSentence(status.error ?? "") }));
    return undefined;
  }

  async function stopBacktest() {
    if (status) await cancelBacktest(status.id);
    return t("The backtest is stopped.");
  }

  // A node runs one backtest at a time, and nobody would read this one's result.
  onDestroy(() => {
    isShown = false;
    if (status?.state === "running") cancelBacktest(status.id).catch(() => {});
  });
</script>

<Card title={t("Backtest")} about={t("Replays archived events with the draft policy. Live data is not changed.")}>
  {#if obstacle}
    <p class="padded muted">{obstacle}</p>
  {:else}
    <div class="padded">
      <Form submit={t("Run the backtest")} run={runBacktest} disabled={!document}>
        <label>
          {t("Start time (leave empty for the whole archive)")}
          <input type="datetime-local" bind:value={from} />
        </label>
        {#if status?.state === "running"}
          {const share = $derived(formatShare(status.percent / 100))}
          <p class="muted figures" role="status">{t("{share} done", { share })}</p>
          <Bar parts={[{ name: t("Progress"), size: status.percent, text: share }]} scale={100} />
        {:else if status?.result && tested !== JSON.stringify(document)}
          <Notice tone="warn" title={t("The draft has changed since this backtest.")} />
        {/if}
        {#snippet actions()}
          {#if status?.state === "running"}<Action run={stopBacktest}>{t("Stop")}</Action>{/if}
        {/snippet}
      </Form>
    </div>
    {#if status?.result}<BacktestResult result={status.result} />{/if}
  {/if}
</Card>
