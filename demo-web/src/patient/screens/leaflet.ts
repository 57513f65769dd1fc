import type { Answer } from "@medproof/verify/flow";
import { soleReading } from "../../shared/answer/assess.js";
import { lotOf, mayHaveLeaflet } from "../../shared/answer/leaflet_button.js";
import { localeOf } from "../../shared/leaflet/locale.js";
import { leafletReader, type ReaderOptions, type Warning } from "../../shared/leaflet/reader.js";
import type { App, Shown } from "../app.js";
import { watchPackInHand } from "../leaflet/answer_warning.js";
import { medicineOf } from "../medicine.js";
import { type Pack, packId } from "../packs.js";

/** The leaflet of the pack in hand or of a saved medicine, below any warning about that pack. */
export async function leaflet(app: App): Promise<Shown> {
  const {
    language,
    session: { answer },
  } = app;
  const { title } = localeOf(language).text;
  const [catalogue, pack] = await Promise.all([app.catalogue(), storedPack(app).catch(() => null)]);
  const saved = pack?.isKept ? await import("../leaflet/leaflet_saved.js") : null;
  const source =
    pack && saved ? saved.savedSource(app, pack) : answer && mayHaveLeaflet(answer) && onlineSource(app, answer);
  // The browser's history can lead here without a medicine.
  if (!source)
    return {
      title,
      content: [],
      enter: () => {
        app.go("start", true);
      },
    };
  const open = new AbortController();
  const warnings: Record<"inHand" | "saved", Warning | null> = { inHand: null, saved: null };
  let reader: ReturnType<typeof leafletReader> | undefined;
  // The answer in hand is for the user's own purpose. The saved state overrides it only to forbid use.
  const worst = () =>
    !answer || (warnings.saved?.tone === "bad" && warnings.inHand?.tone !== "bad") ? warnings.saved : warnings.inHand;
  const showAs = (origin: keyof typeof warnings) => (warning: Warning | null) => {
    warnings[origin] = warning;
    reader?.setWarning(worst());
  };
  if (answer) await watchPackInHand(app, answer, pack, open.signal, showAs("inHand"));
  const place = document.createElement("div");
  return {
    title,
    content: [place],
    enter: () => {
      if (pack && saved)
        void saved.watchSavedPack(app, catalogue, pack, open.signal, showAs("saved")).catch(() => undefined);
      reader = leafletReader({
        ...source,
        language,
        catalogue,
        warning: worst(),
        medicine: (pack && medicineOf(app, pack)) ?? undefined,
      });
      place.append(reader.element);
    },
    leave: () => {
      open.abort();
      reader?.dispose();
    },
  };
}

async function storedPack({ packs, session: { answer, savedId, scan } }: App): Promise<Pack | null> {
  if (!answer) return savedId === null ? null : packs.find(savedId);
  const reading = soleReading(answer);
  return (reading && (await packs.findSaved(reading))) ?? packs.find(packId(scan ?? "", answer.scan));
}

function onlineSource({ check, session }: App, answer: Answer): Pick<ReaderOptions, "load" | "picture"> {
  const code = answer.code ?? session.scan ?? "";
  return { load: (edition) => check.leaflet(code, { ...edition, lot: lotOf(answer) }), picture: check.leafletPicture };
}
