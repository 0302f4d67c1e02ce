<script lang="ts">
  import { get, post, type Schemas } from "$lib/api";
  import { nameStaff } from "$lib/names";
  import { Poll } from "$lib/poll.svelte";
  import { t } from "$lib/translate";
  import { writeOnce } from "$lib/write";
  import Dialog from "$ui/Dialog.svelte";
  import Form from "$ui/Form.svelte";
  import Loaded from "$ui/Loaded.svelte";
  import Tick from "$ui/Tick.svelte";

  let { card, ondone, onclose }: { card: Schemas["ContactCard"]; ondone: () => void; onclose: () => void } = $props();
  let typed = $state("");
  let target = $state.raw<{ to_staff?: string; to_skill?: string }>();
  // It is not read again by itself, so that no choice moves away under the pointer.
  const targets = new Poll(() => get("/v1/service/targets", { prefix: typed.trim(), consistency: "stale" }), {
    everyMs: 0,
  });

  async function transferContact() {
    const { contact, source, agent } = card;
    const body = { from_staff: agent, ...target };
    const request = { params: { contact, source }, body };
    await writeOnce(request, (key) => post("/v1/contacts/{contact}/transfer", { ...request, key }));
    ondone();
    return t("Contact {contact} is transferred to {target}.", {
      contact,
      target: body.to_staff ? nameStaff(body.to_staff) : (body.to_skill ?? ""),
    });
  }
</script>

<Dialog title={t("Transfer contact {contact}", { contact: card.contact })} {onclose}>
  <Form submit={t("Transfer contact")} run={transferContact} disabled={!target}>
    <label>
      {t("Find an agent’s id or a skill")}
      <input type="search" maxlength="100" bind:value={typed} oninput={() => (target = undefined)} />
    </label>
    <Loaded from={targets}>
      {#snippet children({ agents, skills, more })}
        <div class="halves">
          <div role="group" aria-label={t("Agents with capacity")}>
            <strong>{t("Agents with capacity")}</strong>
            {#each agents.filter(({ agent }) => agent !== card.agent) as { agent, load, capacity } (agent)}
              <Tick
                label={nameStaff(agent) === agent ? agent : `${nameStaff(agent)} (${agent})`}
                note={t("Active contacts: {load} of {capacity}", { load, capacity })}
              >
                <input type="radio" name="target" onchange={() => (target = { to_staff: agent })} />
              </Tick>
            {:else}<p class="muted">{t("None found.")}</p>{/each}
          </div>
          <div role="group" aria-label={t("Queues")}>
            <strong>{t("Queues")}</strong>
            {#each skills as { skill, available, waiting } (skill)}
              <Tick
                label={skill}
                note={t("{available, plural, one {# agent} other {# agents}} available, {waiting, number} waiting", {
                  available,
                  waiting,
                })}
              >
                <input type="radio" name="target" onchange={() => (target = { to_skill: skill })} />
              </Tick>
            {:else}<p class="muted">{t("None found.")}</p>{/each}
          </div>
        </div>
        {#if more}<small>{t("There are more results. Type the beginning of an id or a skill.")}</small>{/if}
      {/snippet}
    </Loaded>
  </Form>
</Dialog>
