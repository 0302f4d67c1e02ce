<!-- @component A supervisor's form for an agent's status. -->
<script lang="ts">
  import type { Answer } from "$lib/api";
  import { nameStaff } from "$lib/names";
  import { t } from "$lib/translate";
  import { nameCode } from "$lib/words";
  import Dialog from "$ui/Dialog.svelte";
  import Form from "$ui/Form.svelte";
  import Tick from "$ui/Tick.svelte";
  import { changeStatus } from "./status";

  interface Props {
    agent: Answer<"/v1/agents/{id}">;
    ondone: () => Promise<void>;
    onclose: () => void;
  }
  let { agent, ondone, onclose }: Props = $props();

  const readFields = () => ({
    available: agent.status !== "away",
    suspended: agent.suspended ?? false,
    capacity: agent.capacity,
    skills: agent.skills.join("\n"),
  });
  const shown = readFields();
  const entered = $state(readFields());

  /** Only what was changed is sent, so that an agent who has gone away meanwhile stays away. */
  function findChange<K extends keyof typeof shown>(field: K) {
    return entered[field] === shown[field] ? undefined : entered[field];
  }
  const change = $derived({
    available: findChange("available"),
    suspended: findChange("suspended"),
    capacity: findChange("capacity"),
    skills: findChange("skills")
      ?.split("\n")
      .map((skill) => skill.trim())
      .filter(Boolean),
  });

  async function saveStatus() {
    await changeStatus(agent.agent, change);
    await ondone();
    onclose();
    return t("The status is saved.");
  }
</script>

<Dialog title={t("Status of {agent}", { agent: nameStaff(agent.agent) })} {onclose}>
  <Form
    submit={t("Save status")}
    run={saveStatus}
    disabled={Object.values(change).every((value) => value === undefined)}
  >
    <div>
      <Tick
        label={t("Takes contacts")}
        note={t("If unticked, the agent’s contacts go to other agents or back to the queue.")}
      >
        <input type="checkbox" bind:checked={entered.available} />
      </Tick>
      <Tick
        label={nameCode("suspended")}
        note={t("The agent is assigned only customers whom they have served recently.")}
      >
        <input type="checkbox" bind:checked={entered.suspended} />
      </Tick>
    </div>
    <label>
      {t("Contacts at a time")}
      <input type="number" min="1" max="200" required bind:value={entered.capacity} />
    </label>
    <label>
      {t("Skills, one on each line")}
      <textarea rows="4" bind:value={entered.skills}></textarea>
    </label>
  </Form>
</Dialog>
