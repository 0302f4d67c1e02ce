<script lang="ts">
  import { linkTo } from "$lib/address";
  import { Poll } from "$lib/poll.svelte";
  import { formatProduct } from "$lib/products";
  import { route } from "$lib/route.svelte";
  import { nameCode, salesChannels } from "$lib/words";
  import Loaded from "$ui/Loaded.svelte";
  import { listLineNumbers, loadQuoteChoices } from "./quote";

  let { onrepeat }: { onrepeat: () => void } = $props();
  const choices = new Poll(loadQuoteChoices, { everyMs: 0 });
  let lines = $derived(route.query.item1 ? listLineNumbers(route.query) : [1]);

  function onsubmit(event: SubmitEvent & { currentTarget: HTMLFormElement }) {
    event.preventDefault();
    const fields = [...new FormData(event.currentTarget)].map(([name, value]) => [name, String(value).trim()]);
    const link = linkTo("quote", "", Object.fromEntries(fields));
    if (link === route.hash) onrepeat();
    else route.open(link);
  }
</script>

<Loaded from={choices}>
  {#snippet children({ products, places })}<form class="stack padded" {onsubmit}>
      {#each lines as line (line)}<div class="fields">
          <label>
            Item {line}
            <input name="item{line}" list="products" required={line === 1} value={route.query[`item${line}`]} />
          </label>
          <label>
            Quantity {line}
            <input
              name="quantity{line}"
              type="number"
              min="0.001"
              step="0.001"
              value={route.query[`quantity${line}`] ?? 1}
            />
          </label>
        </div>{/each}
      <datalist id="products">
        {#each products as product (product.sku)}<option value={product.sku}>{formatProduct(product)}</option>{/each}
      </datalist>
      <div class="fields">
        <label>
          Deliver near
          <select name="near" value={route.query.near ?? ""}>
            <option value="">Anywhere</option>
            {#each places as place (place.location)}<option value={place.location}>
                {place.city} ({place.location})
              </option>{/each}
          </select>
        </label>
        <label>
          Channel
          <select name="channel" value={route.query.channel ?? "own_online"}>
            {#each salesChannels as code (code)}<option value={code}>{nameCode(code)}</option>{/each}
          </select>
        </label>
        <label>
          Currency
          <input
            name="currency"
            required
            maxlength="3"
            value={route.query.currency ?? products.find((product) => product.currency)?.currency}
          />
        </label>
      </div>
      <div class="inline">
        <button class="primary">Get the quote</button>
        <button type="button" onclick={() => (lines = [...lines, Math.max(...lines) + 1])}>Add an item</button>
      </div>
    </form>{/snippet}
</Loaded>
