import { isShopCode } from "@medproof/verify/ui/scan/digits.js";
import { medicineCodes, withoutSecondCodes } from "@medproof/verify/ui/scan/medicine_codes.js";
import { readPhoto, tellShopCode } from "@medproof/verify/ui/scan/status.js";
import { type App, SCANNED } from "./app.js";

/** Goes on with the code in a photo, or says that there is none. */
export async function codeInPhoto(app: App, photo: Blob, told: HTMLElement): Promise<void> {
  const screen = document.body.dataset["screen"];
  const codes = await readPhoto(app, photo, told);
  // Whoever chose another photo or went on meanwhile waits for nothing here.
  if (!codes[0] || document.body.dataset["screen"] !== screen) return;
  if (await takeCodes(app, codes)) return;
  if (codes.some(isShopCode)) tellShopCode(app, codes.find(isShopCode) ?? codes[0], told);
  else await app.take(codes[0]);
}

/** Checks every medicine among the codes of one picture. Returns false if there is none, or only one shop barcode. */
export async function takeCodes(app: App, codes: string[]): Promise<boolean> {
  const screen = document.body.dataset["screen"];
  const medicines = await withoutSecondCodes(app.check, [...(await medicineCodes(app.check, codes)).values()]);
  // The user may have gone on during a request.
  if (document.body.dataset["screen"] !== screen) return true;
  if (medicines.length > 1) {
    Object.assign(app.session, { codes: medicines.join("\n"), several: SCANNED });
    app.go("several");
    return true;
  }
  const code = await packCodeIn(app, codes);
  if (code) await app.take((await carriedIn(app, code)) ? code : (medicines[0] ?? code));
  return code !== undefined;
}

/** The first code that is a pack's or holds a saved answer; others stand on every box. */
async function packCodeIn(app: App, codes: string[]): Promise<string | undefined> {
  for (const code of codes.filter((code) => !isShopCode(code))) {
    const [read, proof] = await Promise.all([app.check.read(code).catch(() => null), carriedIn(app, code)]);
    // Where the check cannot start, the next screen says so.
    if (proof || read?.result !== "unreadable" || !NO_PACK.test(read.code ?? "")) return code;
  }
  return undefined;
}

const NO_PACK = /not-a-medicine-code|no-key|link|symbology|empty|urn/;

/** Takes a proof out of a file. It is judged when the pack is known. */
export async function openSaved(app: App, file: Blob, told: HTMLElement): Promise<void> {
  const bytes = new Uint8Array(await file.arrayBuffer());
  if (!isMessage(bytes)) {
    told.textContent = app.text.savedNone;
    return;
  }
  carry(app, bytes);
}

/** Goes on with a proof that was brought along: to the pack that it is about. */
export function carry(app: App, proof: Uint8Array): void {
  Object.assign(app.session, { carried: proof, answer: null });
  app.go(app.session.scan === null ? "start" : "answer");
}

/** The proof in the text of a scanned QR code, or null. */
export async function carriedIn(app: App, scan: string): Promise<Uint8Array | null> {
  const text = scan.replace(/^\][A-Za-z]\w/, "");
  const at = text.indexOf("#mp1=");
  if (!text.startsWith("MP1:") && at < 0) return null;
  const proof = await app.check.message(at < 0 ? text : text.slice(at + 1)).catch(() => null);
  return proof && isMessage(proof) ? proof : null;
}

/** Every message of MedProof begins so; what is behind it is judged by the verifier. */
function isMessage(bytes: Uint8Array): boolean {
  return new TextDecoder().decode(bytes.slice(0, 4)) === "MPRF";
}
