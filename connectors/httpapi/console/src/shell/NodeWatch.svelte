<!-- @component Says so when the node that served the page is gone, or not ready. -->
<script lang="ts">
  import { ApiError, sendRequest } from "$lib/api";
  import { useCluster } from "$lib/cluster";
  import { formatTime } from "$lib/format";
  import { Poll } from "$lib/poll.svelte";
  import { route } from "$lib/route.svelte";
  import { t } from "$lib/translate";
  import Notice from "$ui/Notice.svelte";

  async function probeNode() {
    await (await sendRequest("/readyz", { signal: AbortSignal.timeout(3000) })).text();
    return new Date().toISOString();
  }

  const lastAnswer = new Poll(probeNode, { everyMs: 1500 });
  const cluster = useCluster();
  const others = $derived(cluster.value?.nodes?.filter((node) => node.node !== cluster.value?.node && node.http) ?? []);
  const reachable = $derived(others.filter((node) => !node.unreachable));
  // If the lost node reached no other, it may have been the one that was cut off.
  const offered = $derived(reachable.length ? reachable : others);
</script>

{#if lastAnswer.error instanceof ApiError && lastAnswer.error.status === 503}<Notice
    tone="warn"
    title={t("The node that serves this page is not ready")}
  >
    {t("This page may be out of date. If the problem persists, contact your administrator.")}
  </Notice>{:else if lastAnswer.error}<Notice tone="bad" title={t("The node that serves this page is not responding")}>
    <p>
      {#if lastAnswer.value}{t("The data shown is from {time}.", { time: formatTime(lastAnswer.value) })}{/if}
      {t("The page keeps retrying. Check your network, and that the node is running.")}
    </p>
    {#each offered as node (node.node)}<a href="//{node.http.replace(/^https?:\/\//, '')}/{route.hash}">
        {t("Open this page on {node}", { node: node.node })}
      </a>{/each}
  </Notice>{/if}
