<script lang="ts">
  import { get } from "$lib/api";
  import { Poll } from "$lib/poll.svelte";
  import { t } from "$lib/translate";
  import { nameCode } from "$lib/words";
  import Badge from "$ui/Badge.svelte";
  import Card from "$ui/Card.svelte";
  import Cell from "$ui/Cell.svelte";
  import List from "$ui/List.svelte";
  import Page from "$ui/Page.svelte";
  import Ref from "$ui/Ref.svelte";
  import Time from "$ui/Time.svelte";
  import VerifiedAuthor from "$ui/VerifiedAuthor.svelte";
  import FeaturesOff from "../cluster/FeaturesOff.svelte";
  import { policyPurposes } from "./settings";

  const policies = new Poll(async () => ({ items: (await get("/v1/policies")).policies ?? [] }), { everyMs: 30_000 });
</script>

<Page title={t("Policies")} about={t("The business rules behind each decision. Open a policy to change it.")}>
  <Card>
    <List from={policies} empty={t("This node has no policies.")}>
      {#snippet row(policy)}
        <Cell label={t("Policy")} wide>
          <Ref kind="policy" id={policy.name} text={nameCode(policy.name)} />
          {#if policy.shadow_version}<Badge
              tone="info"
              text={t("Shadow version {version}", { version: policy.shadow_version })}
            />{/if}
          <p class="muted">{policyPurposes.get(policy.name)}</p>
        </Cell><Cell label={t("Active")}>
          <Badge
            tone={policy.version ? "good" : "neutral"}
            text={policy.version ? t("Version {version}", { version: policy.version }) : t("Built-in")}
          />
        </Cell><Cell label={t("Published")}><Time at={policy.published} /></Cell><Cell label={t("By")}>
          {policy.author}
          {#if policy.version}<p><VerifiedAuthor author={policy.verified_author} /></p>{/if}
        </Cell>{/snippet}
    </List>
  </Card>
  <FeaturesOff />
</Page>
