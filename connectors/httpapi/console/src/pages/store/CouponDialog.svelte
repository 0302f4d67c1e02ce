<script lang="ts">
  import { post, type Schemas } from "$lib/api";
  import { session } from "$lib/session.svelte";
  import { t } from "$lib/translate";
  import { nameCode } from "$lib/words";
  import { writeOnce } from "$lib/write";
  import Dialog from "$ui/Dialog.svelte";
  import Form from "$ui/Form.svelte";
  import Notice from "$ui/Notice.svelte";
  import { formatMoment } from "./work";

  let { store, onclose }: { store: string; onclose: () => void } = $props();
  const refusals: Record<string, string> = {
    already_redeemed: t("This coupon has been used already."),
    expired: t("This coupon has expired."),
    campaign_deleted: t("This coupon’s campaign has been stopped."),
    unknown_code: t("No coupon has this code."),
  };
  let code = $state("");
  let receipt = $state("");
  let checked = $state.raw<{ code: string; coupon: Schemas["CouponCheck"] }>();
  const coupon = $derived(checked?.code === code ? checked.coupon : undefined);

  function requireAccepted({ accepted, reason }: { accepted: boolean; reason: string }) {
    if (!accepted) throw new Error(refusals[reason] ?? nameCode(reason));
  }

  async function checkCoupon() {
    const asked = code;
    const answer = await post("/v1/coupon-checks", { body: { code: asked, location: store } });
    requireAccepted(answer);
    checked = { code: asked, coupon: answer };
    return undefined;
  }

  async function redeemCoupon() {
    const body = { code, location: store, staff: session.caller?.staff, receipt: receipt.trim() || undefined };
    requireAccepted(await writeOnce(body, (key) => post("/v1/redemptions", { body, key })));
    onclose();
    return t("The coupon is redeemed. Apply the discount at the POS.");
  }
</script>

<Dialog title={t("Check a coupon")} {onclose}>
  <Form submit={coupon ? t("Redeem") : t("Check the code")} run={coupon ? redeemCoupon : checkCoupon}>
    <label>
      {t("Coupon code")}
      <input required autocomplete="off" autocapitalize="characters" spellcheck="false" bind:value={code} />
    </label>
    {#if coupon}
      <div role="status">
        <Notice tone="good" title={t("This coupon is valid.")}>
          <p>{t("Campaign: {campaign}", { campaign: coupon.campaign })}</p>
          {#if coupon.brand}<p>{t("Only for {brand}", { brand: coupon.brand })}</p>{/if}
          {#if coupon.valid_until}<p>{t("Valid until {time}", { time: formatMoment(coupon.valid_until) })}</p>{/if}
        </Notice>
      </div>
      <label>
        {t("Receipt number (optional)")}
        <input bind:value={receipt} />
      </label>
    {/if}
  </Form>
</Dialog>
