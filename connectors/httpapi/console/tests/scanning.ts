// Stand-ins for a shop's scanners and a phone's camera. ZXing shares no code with the console's QR library.
import type { Locator, Page } from "@playwright/test";
import { readFileSync } from "node:fs";
import { prepareZXingModule, readBarcodes, writeBarcode } from "zxing-wasm/full";

// Otherwise the library would download its module.
const wasm = readFileSync(new URL(import.meta.resolve("zxing-wasm/full/zxing_full.wasm")));
prepareZXingModule({ overrides: { wasmBinary: new Uint8Array(wasm).buffer } });

/** Reads the pixels that a till's scanner would see. Like many scanners, it reads only dark on light. */
export async function scanScreen(picture: Locator): Promise<string[]> {
  const found = await readBarcodes(new Uint8Array(await picture.screenshot()), { tryInvert: false });
  return found.map(({ text }) => text);
}

/** Types into the focused field as a keyboard-wedge scanner does. */
export const scanWithWedge = (page: Page, keys: string) => page.keyboard.type(keys);

/** Gives the page a camera that sees a QR code. The result says whether the camera is on. */
export async function holdBeforeCamera(page: Page, text: string) {
  const { image } = await writeBarcode(text, { format: "QRCode", scale: 6 });
  const png = [...new Uint8Array((await image?.arrayBuffer()) ?? [])];
  const camera = await page.evaluateHandle(async (bytes) => {
    const picture = await createImageBitmap(new Blob([new Uint8Array(bytes)]));
    const canvas = Object.assign(document.createElement("canvas"), { width: 640, height: 480 });
    const state = { isOn: () => false };
    navigator.mediaDevices.getUserMedia = async () => {
      const stream = canvas.captureStream();
      const draw = () => {
        canvas.getContext("2d")?.drawImage(picture, 200, 120);
        if (stream.active) requestAnimationFrame(draw);
      };
      draw();
      state.isOn = () => stream.active;
      return stream;
    };
    return state;
  }, png);
  return () => camera.evaluate((state) => state.isOn());
}

export async function denyCamera(page: Page) {
  await page.evaluate(() => {
    navigator.mediaDevices.getUserMedia = () => Promise.reject(new DOMException("denied", "NotAllowedError"));
  });
}
