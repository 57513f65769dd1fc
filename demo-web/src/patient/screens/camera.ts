import { button, fileButton } from "@medproof/verify/ui/fields.js";
import { filled } from "@medproof/verify/ui/language.js";
import { tellShopCode } from "@medproof/verify/ui/scan/status.js";
import { viewfinder } from "@medproof/verify/ui/scan/viewfinder.js";
import { isShopCode } from "@medproof/verify/ui/scan/digits.js";
import { medicineCodes, withoutSecondCodes } from "@medproof/verify/ui/scan/medicine_codes.js";
import { type App, SCANNED, type Shown } from "../app.js";
import { codeInPhoto, takeCodes } from "../take.js";

/** The live picture of the camera. It stops as soon as a pack's code was read. */
export function camera(app: App): Shown {
  const { text } = app;
  return viewfinder(app, (codes, told) => take(app, codes, told), (looking, told) => [
    fileButton("photo", text.choosePhoto, "plain", "image/*", (file) => looking.rest(codeInPhoto(app, file, told))),
    button(text.typeCode, "plain", () => app.go("type"), "way-type")]);
}

/** The camera for several packs: it adds each new pack to the list and keeps looking. */
export async function collect(app: App): Promise<Shown> {
  const { text, session } = app;
  const lines = session.codes.split("\n").map((line) => line.trim()).filter(Boolean);
  const seen = await medicineCodes(app.check, lines);
  const scanned: string[] = [];
  const add = async (codes: string[], told: HTMLElement) => {
    const found = [...(await medicineCodes(app.check, codes))].filter(([id]) => !seen.has(id));
    for (const [id, code] of found) {
      seen.set(id, code);
      scanned.push(code);
    }
    if (found.length > 0) {
      // Store them first: the user may finish while the next line waits for a node.
      session.codes = [...lines, ...scanned].join("\n");
      const all = [...lines, ...(await withoutSecondCodes(app.check, scanned))];
      if (told.isConnected) session.codes = all.join("\n");
      told.textContent = filled(text.severalScanned, { count: all.length });
    }
    return false;
  };
  const finish = () => {
    session.several = lines.length + scanned.length > 0 ? SCANNED : null;
    app.go("several", true);
  };
  return viewfinder(app, add, () => [button(text.severalDone, "main", finish, "collected")]);
}

/** Whether a pack's code was among those in a frame. */
async function take(app: App, codes: string[], told: HTMLElement): Promise<boolean> {
  if (await takeCodes(app, codes)) return true;
  const shopCode = codes.find(isShopCode);
  if (shopCode) tellShopCode(app, shopCode, told);
  else told.textContent = app.text.cameraOther;
  return false;
}
