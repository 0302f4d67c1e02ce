<script lang="ts">
  import { t } from "$lib/translate";
  import SwitchedOff from "$ui/SwitchedOff.svelte";
  import Checkbox from "../marketing/Checkbox.svelte";
  import type { Edit } from "../marketing/edit.svelte";
  import EditDialog from "../marketing/EditDialog.svelte";
  import Field from "../marketing/Field.svelte";
  import { localTime, names } from "../marketing/notations";
  import type { Campaign } from "./campaigns";
  import CouponValue from "./CouponValue.svelte";
  import { describeUnknown, LocationCheck } from "./locations";
  import UnknownLocations from "./UnknownLocations.svelte";

  interface Props {
    edit: Edit<Campaign>;
    /** The list of campaigns, which says whether coupons are off. */
    answer: unknown;
    onclose: () => void;
  }
  let { edit, answer, onclose }: Props = $props();
  const draft = $derived(edit.draft);
  const check = new LocationCheck();

  /** The campaign is saved by now, so a failed check must not look like a failed write. */
  function warn() {
    return check.listUnknown(draft.locations).then(
      (unknown) => (unknown.length ? describeUnknown(unknown) : ""),
      () => t("The locations could not be checked."),
    );
  }
</script>

<EditDialog
  {edit}
  {warn}
  {onclose}
  title={t("New campaign")}
  consequence={t("The campaign’s coupons can no longer be redeemed. Its revenue stays in the reports.")}
>
  <div class="fields">
    {#if edit.isNew}<label>
        {t("Id, as in links and ads")}
        <input required pattern="\S(.*\S)?" bind:value={draft.campaign} />
      </label>{/if}
    <label>
      {t("Name")}
      <input bind:value={draft.name} />
    </label>
  </div>
  <div class="fields">
    <Field label={t("Begins")} notation={localTime} bind:value={draft.from} />
    <!-- A campaign without coupons is kept only until its end, and not at all without one. -->
    <Field label={t("Ends")} notation={localTime} required={!draft.coupons} bind:value={draft.until} />
  </div>
  <div class="fields">
    <Field label={t("Brands")} notation={names} bind:value={draft.brands} />
    <Field label={t("Locations")} notation={names} bind:value={draft.locations} />
    <Field label={t("Districts")} notation={names} bind:value={draft.districts} />
  </div>
  <small>
    {t("Separate ids with commas. If these fields are empty, the campaign applies to all brands, everywhere.")}
  </small>
  <UnknownLocations ids={draft.locations} {check} />
  <Checkbox label={t("Grant coupons")} bind:checked={draft.coupons} />
  {#if draft.coupons}
    <SwitchedOff {answer} />
    <div class="fields">
      <label>
        {t("Number of coupons")}
        <input type="number" required min={edit.isNew ? 1 : 0} bind:value={draft.budget} />
      </label>
      <label>
        {t("Per person")}
        <input type="number" required min="1" max="100" bind:value={draft.per_person} />
      </label>
    </div>
    <CouponValue {edit} />
  {/if}
</EditDialog>
