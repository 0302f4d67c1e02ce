<!-- @component A row of the condition builder: a field, an operator and its values. -->
<script lang="ts">
  import MinusIcon from "@lucide/svelte/icons/minus";
  import PlusIcon from "@lucide/svelte/icons/plus";
  import XIcon from "@lucide/svelte/icons/x";
  import { findTranslation, t } from "$lib/translate";
  import { nameCode } from "$lib/words";
  import {
    type Comparison,
    createComparison,
    findVariable,
    type Operator,
    operators,
    takesPartOfText,
    takesSeveral,
    type Variable,
  } from "./comparisons";
  import ComparisonValue from "./ComparisonValue.svelte";

  interface Props {
    row: Comparison;
    /** From 1. */
    number: number;
    variables: Variable[];
    onchange: (row: Comparison) => void;
    onremove: () => void;
  }
  let { row, number, variables, onchange, onremove }: Props = $props();
  const variable = $derived(findVariable(variables, row.field));
  const findGroup = ({ name }: Variable) => name.split(".")[0] ?? "";

  const operatorNames: Record<Operator, string> = {
    equals: t("is"),
    differs: t("is not"),
    above: t("is more than"),
    atLeast: t("is at least"),
    below: t("is less than"),
    atMost: t("is at most"),
    oneOf: t("is one of"),
    noneOf: t("is none of"),
    startsWith: t("starts with"),
    endsWith: t("ends with"),
    contains: t("contains"),
    includes: t("includes"),
    excludes: t("does not include"),
    isTrue: t("is true"),
    isFalse: t("is false"),
  };

  /** For the variables whose own names would mislead. */
  const clearerNames: Record<string, string> = {
    "customer.purchases": t("Days with a purchase"),
    "customer.visits": t("Store visits"),
    "customer.cases": t("Open service cases"),
    "customer.brands": t("Number of liked brands"),
    "customer.value": t("Value index"),
  };

  /** A closed choice does not show its group, and both a trigger and an item have a brand. */
  function nameField(field: string): string {
    const [group = "", member = ""] = field.split(".");
    const name = clearerNames[field] ?? findTranslation(`code:${field}`) ?? nameCode(member);
    return group === "customer" ? name : t("{group}: {name}", { group: nameCode(group), name });
  }

  function chooseOperator(operator: Operator) {
    onchange({ ...row, operator, values: takesSeveral(operator) ? row.values : row.values.slice(0, 1) });
  }

  function addValue() {
    const unused = variable?.open ? undefined : variable?.values?.find((value) => !row.values.includes(value));
    onchange({ ...row, values: [...row.values, unused ?? ""] });
  }
</script>

<div class="row" role="group" aria-label={t("Comparison {number}", { number })}>
  <select
    class="field"
    required
    aria-label={t("Field")}
    bind:value={() => row.field, (field) => onchange(createComparison(findVariable(variables, field)))}
  >
    {#if !row.field}<option value="">{t("Choose a field…")}</option>{/if}
    {#each new Set(variables.map(findGroup)) as group (group)}
      <optgroup label={nameCode(group)}>
        {#each variables.filter((each) => findGroup(each) === group) as { name } (name)}<option value={name}>
            {nameField(name)}
          </option>{/each}
      </optgroup>
    {/each}
  </select>
  {#if variable}
    <select aria-label={t("Operator")} bind:value={() => row.operator, chooseOperator}>
      {#each operators[variable.kind] as operator (operator)}
        <option value={operator}>{operatorNames[operator]}</option>
      {/each}
    </select>
    <div class="values">
      {#each row.values as value, index (index)}
        <div class="value">
          <ComparisonValue
            {variable}
            {value}
            isPart={takesPartOfText(row.operator)}
            onchange={(changed) => onchange({ ...row, values: row.values.with(index, changed) })}
          />
          {#if row.values.length > 1}
            <button
              type="button"
              class="quiet"
              aria-label={t("Remove value {number}", { number: index + 1 })}
              onclick={() => onchange({ ...row, values: row.values.toSpliced(index, 1) })}
            >
              <MinusIcon size={14} />
            </button>
          {/if}
        </div>
      {/each}
      {#if takesSeveral(row.operator)}
        <button type="button" class="quiet" onclick={addValue}><PlusIcon size={14} />{t("Add a value")}</button>
      {/if}
    </div>
  {/if}
  <button
    type="button"
    class="quiet remove"
    aria-label={t("Remove comparison {number}", { number })}
    onclick={onremove}
  >
    <XIcon size={14} />
  </button>
</div>

<style>
  .row {
    display: grid;
    grid-template-columns: minmax(0, 4fr) minmax(0, 3fr) minmax(0, 3.5fr) auto;
    align-items: start;
    gap: 6px;
  }
  .values {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: 4px;
    > button {
      justify-self: start;
    }
  }
  .value {
    display: flex;
  }
  button {
    padding-inline: 6px;
  }
  .remove {
    grid-area: 1 / -2;
  }
  @container (width < 540px) {
    .row {
      grid-template-columns: minmax(0, 1fr) minmax(0, 1fr) auto;
      padding-bottom: 6px;
    }
    .field {
      grid-column: 1 / 3;
    }
  }
</style>
