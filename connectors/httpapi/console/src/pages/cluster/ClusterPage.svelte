<script lang="ts">
  import { useCluster } from "$lib/cluster";
  import { t } from "$lib/translate";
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
  import Resources from "./Resources.svelte";

  const status = useCluster();
</script>

<Page title={t("Cluster")} about={t("Node health, throughput and lag.")}>
  <Loaded from={status}>
    {#snippet children(cluster)}{#if cluster}
        <Findings />{#if !cluster.problems?.length && !status.error}<Notice
            tone="good"
            title={t("No problems found")}
          />{/if}
        <Card>
          <Facts>
            <Fact label={t("Cluster")}>{cluster.cluster}</Fact><Fact label={t("This node")}>{cluster.node}</Fact><Fact
              label={t("Running since")}
            >
              <Time at={cluster.started} />
            </Fact><Fact label={t("Durability")}>{nameCode(cluster.durability)}</Fact><Fact label={t("Feature level")}>
              {t("{level} of {highest}", { level: cluster.level_in_force, highest: cluster.feature_level })}
            </Fact><Fact label={t("Kafka")}>{cluster.brokers?.join(", ") ?? "–"}</Fact>
          </Facts>
        </Card>
        <Nodes {cluster} /><Activity /><Resources
          node={cluster.node}
          hasArchive={Boolean(cluster.archive)}
        />{#if cluster.layout}<Layout layout={cluster.layout} nodes={cluster.nodes ?? []} />{/if}<Groups
          {cluster}
        />{#if cluster.archive}<Archive archive={cluster.archive} />{/if}<Inputs
          inputs={cluster.inputs ?? []}
        /><FeaturesOff />{/if}{/snippet}
  </Loaded>
</Page>
