<script lang="ts">
  import { linkTo } from "$lib/address";
  import { get } from "$lib/api";
  import { Poll } from "$lib/poll.svelte";
  import { t } from "$lib/translate";
  import { nameCode } from "$lib/words";
  import Card from "$ui/Card.svelte";
  import Cell from "$ui/Cell.svelte";
  import Loaded from "$ui/Loaded.svelte";
  import Page from "$ui/Page.svelte";
  import Table from "$ui/Table.svelte";
  import ContactLimits from "./ContactLimits.svelte";
  import { Edit } from "./edit.svelte";
  import EditCell from "./EditCell.svelte";
  import HoldOuts from "./HoldOuts.svelte";
  import { blankRule, rules, type Rule } from "./policies";
  import RuleDialog from "./RuleDialog.svelte";

  const answer = new Poll((consistency) => get("/v1/policies/{name}", { name: "actions", consistency }));
  const policy = $derived(answer.value?.current.actions);
  const marketing = $derived(policy?.rules.filter((rule) => rule.purpose === "marketing") ?? []);
  let edit = $state.raw<Edit<Rule>>();

  function onclose() {
    edit = undefined;
    void answer.refresh();
  }
</script>

<Page
  title={t("Action rules")}
  about={t("Rules decide which customers get which offers, and when. Offers require marketing consent.")}
>
  {#snippet actions()}
    <a class="button" href={linkTo("reports", "lift")}>{t("See lift")}</a>
    <button class="primary" onclick={() => (edit = new Edit(rules, blankRule))}>{t("New rule")}</button>
  {/snippet}
  {#if edit}<RuleDialog {edit} {onclose} />{/if}
  <Loaded from={answer}>
    <Card>
      <Table rows={marketing} key={rules.nameOf} empty={t("There is no marketing rule yet.")}>
        {#snippet row(item)}
          <Cell label={t("Rule")} wide>
            <strong>{item.rule}</strong>
            <p class="muted">{item.say}</p>
          </Cell>
          <Cell label={t("Triggers")} wide>
            {item.on.map(nameCode).join(", ")}
            <p class="muted"><code>{item.when}</code></p>
          </Cell>
          <Cell label={nameCode("action")} value={nameCode(item.action)} />
          <Cell label={t("Recipient")} value={nameCode(item.to)} />
          <EditCell name={item.rule} onclick={() => (edit = new Edit(rules, item))} />
        {/snippet}
      </Table>
    </Card>
    {#if policy}
      <div class="with-aside">
        <HoldOuts
          rows={policy.hold_outs ?? []}
          actionNames={marketing.map((rule) => rule.action)}
          refresh={answer.refresh}
        />
        <ContactLimits {policy} />
      </div>
    {/if}
  </Loaded>
</Page>
