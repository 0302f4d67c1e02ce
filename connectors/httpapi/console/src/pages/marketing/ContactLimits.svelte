<script lang="ts">
  import { t } from "$lib/translate";
  import { nameCode } from "$lib/words";
  import Card from "$ui/Card.svelte";
  import type { Actions } from "./policies";

  let { policy }: { policy: Actions } = $props();
  const { caps, quiet_from: from, quiet_until: until } = $derived(policy);
</script>

<Card title={t("Contact limits")} about={t("Your administrator sets these limits and the service rules.")}>
  <ul class="divided">
    <li class="inline spread">
      <span class="muted">{t("Quiet hours")}</span>
      {from === until ? "–" : t("{low} to {high}", { low: from, high: until })}
    </li>
    {#each caps as { cap, actions, most, days } (cap)}
      <li class="inline spread">
        <span class="muted">{actions.map(nameCode).join(", ") || t("All marketing")}</span>
        {t("At most {most} {days, plural, one {a day} other {in # days}}", { most, days })}
      </li>
    {/each}
  </ul>
</Card>
