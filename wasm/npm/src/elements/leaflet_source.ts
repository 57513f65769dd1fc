// Connects the leaflet reader to `MedProof`. An answer loads this when its leaflet is opened.

import type { Assessment, Assessor } from "../answer/index.js";
import { texts } from "../texts/leaflets.js";
import { catalogueOf } from "../ui/language.js";
import type { ReaderOptions } from "../ui/leaflet/reader.js";

export { openLeafletDialog } from "../ui/leaflet/dialog.js";

export function readerOptions(medproof: Assessor, answer: Assessment): ReaderOptions {
  const { language, messages } = medproof;
  return {
    language,
    catalogue: { ...messages, ...texts[catalogueOf(language)] },
    medicine: answer.medicine?.label,
    load: (edition) => medproof.leaflet(answer, edition),
    picture: (hash) => medproof.leafletPicture(hash),
  };
}
