<script lang="ts">
  import CameraIcon from "@lucide/svelte/icons/camera";
  import { tick } from "svelte";
  import { post, type Schemas } from "$lib/api";
  import { explainCode } from "$lib/errors";
  import { formatMoney, formatNumber } from "$lib/format";
  import { session } from "$lib/session.svelte";
  import { t } from "$lib/translate";
  import { writeOnce } from "$lib/write";
  import Dialog from "$ui/Dialog.svelte";
  import Form from "$ui/Form.svelte";
  import Notice from "$ui/Notice.svelte";
  import Camera from "./Camera.svelte";
  import QrCode from "./QrCode.svelte";
  import { formatMoment } from "./work";

  type Coupon = Schemas["CouponCheck"];

  let { store, onclose }: { store: string; onclose: () => void } = $props();
  const codeLength = 26;
  const hasCamera = "mediaDevices" in navigator; // only on HTTPS and localhost
  let field: HTMLInputElement;
  let typed = $state("");
  let receipt = $state("");
  let isScanning = $state(false);
  let cameraFault = $state("");
  let coupon = $state.raw<Coupon>();
  // A scanner may put the symbology first, as in "]Q1". A Chinese keyboard may type full-width characters.
  const code = $derived(
    typed
      .normalize("NFKC")
      .replace(/^\][A-Za-z]\w|[\s-]/g, "")
      .toUpperCase(),
  );

  function requireAccepted({ accepted, reason }: { accepted: boolean; reason: string }) {
    if (!accepted) throw new Error(explainCode(reason));
  }

  async function checkCoupon() {
    const asked = code;
    field.select(); // so that the next scan replaces this one
    const answer = await post("/v1/coupon-checks", { body: { code: asked, location: store } });
    if (asked !== code) return undefined;
    requireAccepted(answer);
    coupon = answer;
    return undefined;
  }

  async function redeemCoupon() {
    const body = { code, location: store, staff: session.caller?.staff, receipt: receipt.trim() || undefined };
    const value = coupon && describeValue(coupon);
    requireAccepted(await writeOnce(body, (key) => post("/v1/redemptions", { body, key })));
    onclose();
    return value
      ? t("The coupon is redeemed. Give {value} at the POS.", { value })
      : t("The coupon is redeemed. Apply the discount at the POS.");
  }

  function describeValue({ discount_percent: percent = "0", discount_amount: amount = "0", currency }: Coupon): string {
    if (Number(percent)) return t("{percent}% off", { percent: formatNumber(percent) });
    return Number(amount) ? t("{amount} off", { amount: formatMoney(amount, currency) }) : "";
  }

  /** A whole code is checked at once, because not every scanner ends with Enter. */
  function oninput(event: Event) {
    typed = field.value;
    cameraFault = "";
    coupon = undefined;
    if (code.length === codeLength && !(event as InputEvent).isComposing) field.form?.requestSubmit();
  }

  /** A scanner's Enter must never redeem. */
  function onkeydown(event: KeyboardEvent) {
    if (event.key === "Enter" && coupon) event.preventDefault();
  }

  function toggleCamera() {
    isScanning = !isScanning;
    cameraFault = "";
  }

  function showCameraFault(fault: string) {
    isScanning = false;
    cameraFault = fault;
  }

  async function takeScan(text: string) {
    isScanning = false;
    coupon = undefined;
    typed = text;
    await tick();
    field.form?.requestSubmit();
  }
</script>

<Dialog title={t("Check a coupon")} {onclose}>
  <Form submit={coupon ? t("Redeem") : t("Check the code")} run={coupon ? redeemCoupon : checkCoupon}>
    <label>
      {t("Coupon code")}
      <input
        required
        autocomplete="off"
        autocapitalize="characters"
        spellcheck="false"
        placeholder={t("Scan or type")}
        value={typed}
        bind:this={field}
        {oninput}
        {onkeydown}
      />
    </label>
    {#if hasCamera && (isScanning || !coupon)}
      <button type="button" onclick={toggleCamera}>
        <CameraIcon size={18} />{isScanning ? t("Stop the camera") : t("Scan with the camera")}
      </button>
    {/if}
    {#if isScanning}<Camera onread={takeScan} onfail={showCameraFault} />{/if}
    {#if cameraFault}<Notice tone="bad" title={cameraFault} />{/if}
    {#if coupon}
      {const value = $derived(describeValue(coupon))}
      <div role="status">
        <Notice tone="good" title={t("This coupon is valid.")}>
          {#if value}<p class="value">{value}</p>{:else}<p>{t("Its campaign states no value.")}</p>{/if}
          <p>{t("Campaign: {campaign}", { campaign: coupon.campaign })}</p>
          {#if coupon.brand}<p>{t("Only for {brand}", { brand: coupon.brand })}</p>{/if}
          {#if coupon.valid_until}<p>{t("Valid until {time}", { time: formatMoment(coupon.valid_until) })}</p>{/if}
        </Notice>
      </div>
      <div class="till">
        <QrCode text={code} label={t("The coupon’s QR code")} />
        <small>{t("If your POS redeems coupons itself, scan this code there, and do not tap Redeem.")}</small>
      </div>
      <label>
        {t("Receipt number (optional)")}
        <input bind:value={receipt} />
      </label>
    {/if}
  </Form>
</Dialog>

<style>
  .value {
    font-size: var(--text-title);
    font-weight: 600;
  }
  .till {
    display: flex;
    align-items: center;
    gap: 12px;
  }
</style>
