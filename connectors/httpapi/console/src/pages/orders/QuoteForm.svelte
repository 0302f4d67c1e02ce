<script lang="ts">
  import { linkTo } from "$lib/address";
  import { Poll } from "$lib/poll.svelte";

  import { route } from "$lib/route.svelte";
  import { t } from "$lib/translate";
  import { nameCode, salesChannels } from "$lib/words";
  import Loaded from "$ui/Loaded.svelte";
  import SuggestedInput from "./SuggestedInput.svelte";
  import { findUsualCurrency, listLineNumbers } from "./quote";
  import { suggestPlaces, suggestProducts } from "./suggestions";

  let { onrepeat }: { onrepeat: () => void } = $props();
  const usualCurrency = new Poll(findUsualCurrency, { everyMs: 0 });
  let lines = $derived(route.query.item1 ? listLineNumbers(route.query) : [1]);

  function onsubmit(event: SubmitEvent & { currentTarget: HTMLFormElement }) {
    event.preventDefault();
    const fields = [...new FormData(event.currentTarget)].map(([name, value]) => [name, String(value).trim()]);
    const link = linkTo("quote", "", Object.fromEntries(fields));
    if (link === route.hash) onrepeat();
    else route.open(link);
  }
</script>

<Loaded from={usualCurrency}>
  {#snippet children(currency)}<form class="stack padded" {onsubmit}>
      {#each lines as line (line)}<div class="fields">
          <SuggestedInput
            label={t("Item {line}", { line })}
            name="item{line}"
            required={line === 1}
            suggest={suggestProducts}
            value={route.query[`item${line}`] ?? ""}
          />
          <label>
            {t("Quantity {line}", { line })}
            <input
              name="quantity{line}"
              type="number"
              min="0.001"
              step="0.001"
              value={route.query[`quantity${line}`] ?? 1}
            />
          </label>
        </div>{/each}
      <div class="fields">
        <SuggestedInput
          label={t("Deliver near")}
          name="near"
          placeholder={t("Anywhere")}
          suggest={suggestPlaces}
          value={route.query.near ?? ""}
        />
        <label>
          {t("Channel")}
          <select name="channel" value={route.query.channel ?? "own_online"}>
            {#each salesChannels as code (code)}<option value={code}>{nameCode(code)}</option>{/each}
          </select>
        </label>
        <label>
          {t("Currency")}
          <input name="currency" required maxlength="3" value={route.query.currency ?? currency} />
        </label>
      </div>
      <div class="inline">
        <button class="primary">{t("Get the quote")}</button>
        <button type="button" onclick={() => (lines = [...lines, Math.max(...lines) + 1])}>{t("Add an item")}</button>
      </div>
    </form>{/snippet}
</Loaded>
