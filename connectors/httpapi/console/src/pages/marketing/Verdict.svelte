<!-- @component What the node has found of a condition. -->
<script lang="ts">
  import type { Schemas } from "$lib/api";
  import { formatRounded } from "$lib/format";
  import { t, translateSentence } from "$lib/translate";
  import Notice from "$ui/Notice.svelte";

  interface Props {
    check: Schemas["ConditionCheck"];
    isRule: boolean;
    onaccept: (suggestion: string) => void;
  }
  let { check, isRule, onaccept }: Props = $props();
  const faults: Record<string, string> = {
    syntax: t("The condition is incomplete or mistyped"),
    name: t("There is no such variable here"),
    type: t("These values can’t be compared or combined"),
    not_bool: t("The condition needs a comparison"),
  };

  function describeMatches({ exact, matches, customers }: Schemas["Audience"]): string {
    const [count, all] = [matches.estimate, customers.estimate];
    if (exact)
      return t("Matches {count, number} of {all, plural, one {# customer} other {# customers}}", { count, all });
    if (!matches.in_sample) return t("Matches no customer in the sample");
    return t("Matches about {count} of {all} customers", { count: formatRounded(count), all: formatRounded(all) });
  }
</script>

{#if check.suggestion}
  {const suggestion = $derived(check.suggestion)}
  <Notice tone="warn" title={t("Write && for “and”, || for “or”, ! for “not” and == for “=”")}>
    <code>{suggestion}</code>
    <button type="button" onclick={() => onaccept(suggestion)}>{t("Use this correction")}</button>
  </Notice>
{:else if check.fault}
  {const [, code = "", line, column, detail] = $derived(/^(\w+) at (\d+):(\d+): (.*)/s.exec(check.fault) ?? [])}
  <Notice tone="warn" title={faults[code] ?? t("This condition is not allowed")}>
    <p>
      {line && column && detail
        ? t("Line {line}, character {column}: {detail}", { line, column, detail: translateSentence(detail) })
        : check.fault}
    </p>
  </Notice>
{:else if check.depends_on}
  <Notice tone="neutral" title={t("The condition is valid, but matching customers can’t be counted")}>
    <p>
      {t("These variables are known only when the trigger fires: {names}.", { names: check.depends_on.join(", ") })}
    </p>
  </Notice>
{:else if check.audience}
  {const { exact, matches, customers, without_consent: refusing, left_out: leftOut } = $derived(check.audience)}
  <Notice tone="info" title={describeMatches(check.audience)}>
    <p>
      {#if exact}
        {t("All customers were counted.")}
        {#if refusing.estimate}{t("Excluded for lack of consent: {count, number}.", { count: refusing.estimate })}{/if}
      {:else}
        {t("Between {low} and {high} with 95% confidence, from a sample of {size, number}.", {
          low: formatRounded(matches.low),
          high: formatRounded(matches.high),
          size: customers.in_sample,
        })}
        {#if refusing.estimate}{t("Excluded for lack of consent: about {count}.", {
            count: formatRounded(refusing.estimate),
          })}{/if}
      {/if}
      {#if leftOut}{t("Identifiers skipped because they are being updated: {count, number}.", {
          count: leftOut,
        })}{/if}
      {#if isRule}{t("The rule reaches only customers who fire a trigger, subject to frequency caps.")}{/if}
    </p>
  </Notice>
{/if}
