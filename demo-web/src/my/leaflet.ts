import { leafletButton } from "@medproof/verify/ui/answer/leaflet_button.js";
import { productOf } from "../shared/hospital/batches.js";
import type { App } from "./app.js";
import { lotIn, nameIn } from "./items.js";
import { type Judged, scanIn } from "./judged.js";
import { hospitalChecker } from "./register.js";

/** Builds the row that opens a medicine's leaflet above its drawn `answer`, or null if the record names no product. */
export function leafletRow(app: App, { entry, evidence }: Judged, answer: HTMLElement): HTMLElement | null {
  const code = scanIn(entry) ?? productOf(entry);
  if (code === undefined) return null;
  const lot = evidence?.verdict?.axes.lot_ledger ?? lotIn(entry) ?? null;
  return leafletButton(app.text, async () => {
    const [{ openLeafletDialog }, checker, catalogue] = await Promise.all([
      import("@medproof/verify/ui/leaflet/dialog.js"),
      hospitalChecker(),
      app.catalogue(),
    ]);
    if (!answer.isConnected) return;
    openLeafletDialog(answer, {
      language: app.language,
      catalogue,
      medicine: nameIn(app, entry),
      load: (edition) => checker.leaflet(code, { ...edition, lot }),
      picture: (hash) => checker.leafletPicture(hash),
    });
  });
}
