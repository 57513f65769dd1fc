import { leafletButton } from "../shared/answer/leaflet_button.js";
import { element } from "../shared/dom.js";
import type { Entry } from "../shared/hospital/fhir.js";
import type { App } from "./app.js";
import { lotIn, nameIn } from "./items.js";
import { type Judged, scanIn } from "./judged.js";
import { hospitalChecker } from "./register.js";

/** Builds the row that opens a medicine's leaflet above its drawn `answer`, or null if the record names no product. */
export function leafletRow(app: App, { entry, verdict }: Judged, answer: HTMLElement): HTMLElement | null {
  const code = scanIn(entry) ?? productIn(entry);
  if (code === null) return null;
  const lot = verdict?.axes.lot_ledger ?? lotIn(entry) ?? null;
  return element(
    "div",
    { class: "tile menu" },
    leafletButton(app.text, async () => {
      const [{ openLeafletDialog }, checker, catalogue] = await Promise.all([
        import("../shared/leaflet/dialog.js"),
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
    }),
  );
}

/** Returns a record's product as `scheme:code`. */
function productIn({ contained }: Entry): string | null {
  const { system = "", code } = contained?.[0]?.code?.coding?.[0] ?? {};
  const scheme = system === "https://id.gs1.org/01" ? "1" : /^urn:medproof:product:(\d)$/.exec(system)?.[1];
  return scheme === undefined || code === undefined ? null : `${scheme}:${code}`;
}
