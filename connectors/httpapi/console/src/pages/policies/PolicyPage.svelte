<script lang="ts">
  import PencilIcon from "@lucide/svelte/icons/pencil";
  import { linkTo } from "$lib/address";
  import { get } from "$lib/api";
  import { Poll } from "$lib/poll.svelte";
  import { route } from "$lib/route.svelte";
  import { session } from "$lib/session.svelte";
  import { t } from "$lib/translate";
  import { nameCode } from "$lib/words";
  import Card from "$ui/Card.svelte";
  import Empty from "$ui/Empty.svelte";
  import Loaded from "$ui/Loaded.svelte";
  import Moment from "$ui/Moment.svelte";
  import Page from "$ui/Page.svelte";
  import VerifiedAuthor from "$ui/VerifiedAuthor.svelte";
  import Changes from "./Changes.svelte";
  import Editor from "./Editor.svelte";
  import Settings from "./Settings.svelte";
  import Shadow from "./Shadow.svelte";
  import { describeVersion, policyPurposes } from "./settings";

  let { id }: { id: string } = $props();
  const answer = new Poll((consistency) => get("/v1/policies/{name}", { name: id, history: true, consistency }), {
    everyMs: 10_000,
  });
  const mayPublish = session.allows("/v1/policies", "post") && session.allows("/v1/policy-checks", "post");
  const isEditing = $derived(mayPublish && route.query.view === "draft");
</script>

<Page title={t("{name} policy", { name: nameCode(id) })} about={policyPurposes.get(id)}>
  {#snippet actions()}
    {#if mayPublish && answer.value && !isEditing}
      <a class="button primary" href={linkTo("policies", id, { view: "draft" })}><PencilIcon size={14} />{t("Edit")}</a>
    {/if}
  {/snippet}
  <Loaded from={answer}>
    {#snippet children(policy)}
      {const { current, history, shadow } = $derived(policy)}
      {const chosen = $derived(history.find((each) => String(each.version) === route.query.version))}
      {const shown = $derived(chosen ?? current)}
      {const version = $derived(shown.version)}
      {#if isEditing}
        {#key route.query.version}<Editor {policy} start={chosen} refresh={answer.refresh} />{/key}
      {:else}
        <div class="with-aside">
          <div class="stack">
            {#if version !== current.version}
              <Card title={t("How version {version} differs", { version })}>
                {#snippet actions()}
                  {#if mayPublish}
                    <a class="button" href={route.linkWith({ view: "draft" })}>
                      {shown.shadow ? t("Activate this version") : t("Roll back to this version")}
                    </a>
                  {/if}
                {/snippet}
                <Changes before={current} after={shown} afterLabel={t("Version {version}", { version })} />
              </Card>
            {:else if shadow}<Shadow {shadow} {current} />{/if}
            <Card
              title={version === current.version ? t("Active") : t("Inactive")}
              about={version ? t("Version {version}", { version }) : t("The built-in default")}
            >
              <Settings version={shown} />
            </Card>
          </div>
          <Card title={t("History")}>
            {#if history.length}
              <ol class="padded">
                {#each history as entry, index (index)}
                  <Moment
                    title={entry.shadow
                      ? t("Version {version} (shadow)", { version: entry.version })
                      : t("Version {version}", { version: entry.version })}
                    at={entry.published}
                    tone={entry.version === current.version ? "good" : "neutral"}
                  >
                    <span>{describeVersion(entry)}</span>
                    {#if entry.version}<VerifiedAuthor author={entry.verified_author} />{/if}
                    <a href={route.linkWith({ version: String(entry.version) })}>
                      {t("Show version {version}", { version: entry.version })}
                    </a>
                  </Moment>
                {/each}
              </ol>
            {:else}<Empty text={t("No version has been published.")} />{/if}
          </Card>
        </div>
      {/if}
    {/snippet}
  </Loaded>
</Page>
