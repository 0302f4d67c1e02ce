<!--
@component A filter by a location or an employee. It takes an id or a name, and suggests a few that match what is typed.
It asks for none until it is used.
-->
<script lang="ts">
  import { Poll } from "$lib/poll.svelte";
  import { t } from "$lib/translate";
  import Filter from "./Filter.svelte";

  interface Props {
    name: string;
    label: string;
    search: (text: string) => Promise<string[]>;
    nameId: (id: string) => string;
  }
  let { name, label, search, nameId }: Props = $props();
  let typed = $state<string>();
  const found = new Poll(async () => (typed === undefined ? [] : search(typed)), { everyMs: 0, lingers: true });

  /** An id comes before a name. A text that is neither stays as it is, since master data may lack an id. */
  async function resolveId(text: string): Promise<string> {
    const ids = await search(text);
    if (ids.includes(text)) return text;
    const named = ids.filter((id) => nameId(id) !== id && nameId(id).toLowerCase() === text.toLowerCase());
    if (named.length > 1) throw new Error(t("Several are called “{name}”. Choose one from the list.", { name: text }));
    return named[0] ?? text;
  }
</script>

<Filter
  {name}
  {label}
  suggestions={found.value ?? []}
  nameValue={nameId}
  resolveValue={resolveId}
  ontype={(text) => (typed = text)}
/>
