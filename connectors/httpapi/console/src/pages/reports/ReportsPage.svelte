<script lang="ts">
  import ChartBarIcon from "@lucide/svelte/icons/chart-bar";
  import { linkTo } from "$lib/address";
  import { get } from "$lib/api";
  import { Poll } from "$lib/poll.svelte";
  import { t } from "$lib/translate";
  import { nameCode } from "$lib/words";
  import Card from "$ui/Card.svelte";
  import Loaded from "$ui/Loaded.svelte";
  import Page from "$ui/Page.svelte";
  import { explainHelp, isMeasureAllowed } from "./report";

  const catalogue = new Poll(() => get("/v1/reports"), { everyMs: 0 });
</script>

<Page
  title={t("Reports")}
  about={t("Figures by location, channel, day or brand, as a chart and as a file for your spreadsheet.")}
>
  <Loaded from={catalogue}>
    <div class="tiles">
      {#each catalogue.value?.measures?.filter(isMeasureAllowed) ?? [] as measure (measure.name)}<Card>
          <a class="padded" href={linkTo("reports", measure.name)}>
            <ChartBarIcon size={18} />
            <div>
              <h2>{nameCode(measure.name)}</h2>
              <p class="muted">{explainHelp(measure.help)}</p>
            </div>
          </a>
        </Card>{/each}
    </div>
  </Loaded>
</Page>

<style>
  .tiles {
    display: grid;
    grid-template-columns: repeat(auto-fill, minmax(290px, 1fr));
    gap: 12px;
  }
  a {
    display: flex;
    gap: 12px;
    height: 100%;
    font-weight: 400;
    text-decoration: none;
    outline-offset: -3px;
  }
  a:hover {
    background: var(--accent-soft);
  }
  h2 {
    color: var(--text);
  }
</style>
