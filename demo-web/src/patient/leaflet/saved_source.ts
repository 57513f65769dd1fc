import type { LeafletEdition } from "@medproof/verify";
import type { LeafletAnswer } from "@medproof/verify/flow";
import { catalogueOf } from "@medproof/verify/ui/language.js";
import { isSameEdition } from "@medproof/verify/ui/leaflet/edition.js";
import type { ReaderOptions } from "@medproof/verify/ui/leaflet/reader.js";
import type { App } from "../app.js";
import type { Pack } from "../packs.js";
import { keptWords } from "../words/kept/index.js";
import { saveCopy, savedPicture } from "./copies.js";
import { loadFile, PROOF } from "./files.js";
import { leafletNews, type Version, versionOf } from "./versions.js";

/** Returns the reader's options for a saved medicine. The saved copy is the fallback, and the version that is shown counts as seen. */
export function savedSource(app: App, pack: Pack): Pick<ReaderOptions, "edition" | "load" | "picture" | "onShow"> {
  const pageLanguage = catalogueOf(app.language);
  const { leafletSeen: seen } = pack;
  const newsIn = (answer: LeafletAnswer) => leafletNews({ leafletSeen: seen, leafletLatest: versionOf(answer) });
  const request = async (edition: LeafletEdition) =>
    app.check.leaflet(pack.code ?? pack.scan, { ...edition, lot: pack.lot, saved: await loadFile(pack.id, PROOF) });
  return {
    edition: pack.leafletChosenIn === pageLanguage ? seen?.edition : undefined,
    picture: (hash) => savedPicture(app, pack.id, hash),
    load: async (edition, isChosen) => {
      const answer = await request(edition);
      if (isChosen || !seen || !answer.is_current || isSameEdition(seen.edition, answer.publication?.edition))
        return answer;
      // The page's language has changed. Switch editions only if that hides no change of the one that was seen.
      const previous = await request(seen.edition);
      return answer.publication && previous.is_current && !newsIn(previous) ? answer : previous;
    },
    onShow: (answer, isChosen) => {
      if (answer.status === "not-proved" || (isChosen && !answer.publication)) return [];
      const fields = { leafletSeen: versionOf(answer), ...(isChosen && { leafletChosenIn: pageLanguage }) };
      const saving = answer.is_current ? saveCopy(app.packs, pack, answer, fields) : app.packs.renew(pack.id, fields);
      // If saving fails, the announcement stays.
      void saving
        .then(() => markTwinsSeen(app, pack, fields.leafletSeen))
        .then(
          () => app.news.dispatchEvent(new Event("renewed")),
          () => undefined,
        );
      const isSwitch =
        seen &&
        answer.publication &&
        !isSameEdition(seen.edition, answer.publication.edition) &&
        answer.editions.some((edition) => isSameEdition(edition, seen.edition));
      const news = isSwitch ? null : newsIn(answer);
      // The reader has its own caution for a text that is older than the safety change.
      if (news === "leafletOtherSafety")
        return (answer.alerts?.any_safety_version ?? 0) > (answer.publication?.version ?? 0)
          ? []
          : [keptWords(app).leafletSafetyNote];
      return news && news !== "leafletFirst" ? [keptWords(app)[`${news}Note`]] : [];
    },
  };
}

/** Marks a version as seen for the other saved packs that have the same leaflet. */
async function markTwinsSeen({ packs }: App, { product }: Pack, seen: Version | null): Promise<void> {
  for (const twin of await packs.kept()) {
    const isSame =
      twin.product === product && twin.leafletLatest !== undefined && twin.leafletLatest?.version === seen?.version;
    if (isSame) await packs.renew(twin.id, { leafletSeen: seen });
  }
}
