<!-- @component Reads a QR code with the rear camera, which is on for as long as this is rendered. -->
<script lang="ts">
  import { t } from "$lib/translate";

  let { onread, onfail }: { onread: (text: string) => void; onfail: (fault: string) => void } = $props();
  const pauseMs = 150;

  function explainFault(error: unknown): string {
    if (error instanceof DOMException && error.name === "NotAllowedError")
      return t("The browser may not use the camera. Allow it in the site’s settings, or type the code.");
    return t("The camera could not be started. Type the code, or use a scanner.");
  }

  function findText(decode: (pixels: ImageData) => string, pixels: ImageData): string {
    try {
      return decode(pixels);
    } catch {
      return ""; // that is how the decoder says that a frame has no code
    }
  }

  async function readFrames(video: HTMLVideoElement, ended: AbortSignal) {
    const { default: decodeQR } = await import("qr/decode.js"); // only those who scan load it
    if (ended.aborted) return;
    const stream = await navigator.mediaDevices.getUserMedia({ video: { facingMode: "environment" } });
    try {
      if (ended.aborted) return;
      video.srcObject = stream;
      await video.play();
      const frame = document.createElement("canvas").getContext("2d", { willReadFrequently: true });
      if (!frame) throw new Error("the browser has no canvas");
      while (!ended.aborted) {
        const { videoWidth: width, videoHeight: height } = video; // they swap when the phone is turned
        Object.assign(frame.canvas, { width, height });
        frame.drawImage(video, 0, 0);
        const pixels = frame.getImageData(0, 0, width, height);
        const text = findText(decodeQR, pixels);
        if (text) return onread(text);
        await new Promise((resolve) => setTimeout(resolve, pauseMs));
      }
    } finally {
      for (const track of stream.getTracks()) track.stop();
    }
  }

  function startCamera(video: HTMLVideoElement) {
    const ending = new AbortController();
    readFrames(video, ending.signal).catch((error) => {
      if (!ending.signal.aborted) onfail(explainFault(error));
    });
    return () => ending.abort();
  }
</script>

<video muted playsinline aria-label={t("Camera picture")} {@attach startCamera}></video>

<style>
  video {
    width: 100%;
    height: 240px;
    border-radius: var(--radius);
    background: black;
    object-fit: cover;
  }
</style>
