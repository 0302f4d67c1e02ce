<!-- @component Says so when the node that served the page is gone. -->
<script lang="ts">
  import { sendRequest } from "$lib/api";
  import { useCluster } from "$lib/cluster";
  import { Poll } from "$lib/poll.svelte";
  import { route } from "$lib/route.svelte";
  import Notice from "$ui/Notice.svelte";
  import Time from "$ui/Time.svelte";

  async function probeNode() {
    await (await sendRequest("/healthz", { signal: AbortSignal.timeout(3000) })).text();
    return new Date().toISOString();
  }

  const lastAnswer = new Poll(probeNode, { everyMs: 1500 });
  const cluster = useCluster();
  const others = $derived(cluster.value?.nodes?.filter((node) => node.node !== cluster.value?.node && node.http) ?? []);
</script>

{#if lastAnswer.error}<Notice tone="bad" title="The node that serves this page does not answer">
    <p>
      What you see is from <Time at={lastAnswer.value} />. The page keeps trying. Check your network, and that the node
      is running.
    </p>
    {#each others as node (node.node)}<a href="//{node.http.replace(/^https?:\/\//, '')}/{route.hash}">
        Open this page on {node.node}
      </a>{/each}
  </Notice>{/if}
