<script lang="ts">
  import { useCluster } from "$lib/cluster";
  import { nameCode } from "$lib/words";
  import Card from "$ui/Card.svelte";
  import Fact from "$ui/Fact.svelte";
  import Facts from "$ui/Facts.svelte";
  import Loaded from "$ui/Loaded.svelte";
  import Notice from "$ui/Notice.svelte";
  import Page from "$ui/Page.svelte";
  import Time from "$ui/Time.svelte";
  import Activity from "./Activity.svelte";
  import Archive from "./Archive.svelte";
  import FeaturesOff from "./FeaturesOff.svelte";
  import Findings from "./Findings.svelte";
  import Groups from "./Groups.svelte";
  import Inputs from "./Inputs.svelte";
  import Layout from "./Layout.svelte";
  import Nodes from "./Nodes.svelte";

  const status = useCluster();
</script>

<Page title="Cluster" about="Whether the nodes are well, and keep up with what is sent.">
  <Loaded from={status}>
    {#snippet children(cluster)}{#if cluster}
        <Findings />{#if !cluster.problems?.length && !status.error}<Notice tone="good" title="Nothing is wrong" />{/if}
        <Card>
          <Facts>
            <Fact label="Cluster">{cluster.cluster}</Fact><Fact label="This node">{cluster.node}</Fact><Fact
              label="Running since"
            >
              <Time at={cluster.started} />
            </Fact><Fact label="Durability">{nameCode(cluster.durability)}</Fact><Fact label="Feature level">
              {cluster.level_in_force} of {cluster.feature_level}
            </Fact><Fact label="Kafka">{cluster.brokers?.join(", ") ?? "–"}</Fact>
          </Facts>
        </Card>
        <Nodes {cluster} />{#if cluster.layout}<Layout
            layout={cluster.layout}
            nodes={cluster.nodes ?? []}
          />{/if}<Groups {cluster} />{#if cluster.archive}<Archive archive={cluster.archive} />{/if}<FeaturesOff
        /><Activity /><Inputs inputs={cluster.inputs ?? []} />{/if}{/snippet}
  </Loaded>
</Page>
