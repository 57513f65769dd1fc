import "../shared/page.css";
import "@medproof/verify/ui/answer/answer.css";
import "../shared/theme.css";
import "./patient.css";
import { catalogueOf } from "@medproof/verify/ui/language.js";
import { Scanner } from "@medproof/verify/ui/scan/scanner.js";
import { once } from "../shared/once.js";
import { answered, catalogue } from "../shared/pinned.js";
import { preferred } from "../shared/preferred.js";
import { setting } from "../shared/setting.js";
import { Wedge } from "../shared/wedge.js";
import type { Wording } from "./check/calls.js";
import { Check } from "./check/check.js";
import { holdOffer } from "./offer.js";
import { saveForOffline } from "./offline.js";
import { Packs } from "./packs.js";
import { Page } from "./page.js";
import { pageWords } from "./words/index.js";

/** The sentences of each language. */
const catalogues = { en: once(() => catalogue("en")), "zh-Hans": once(() => catalogue("zh-Hans")) };

/** The trust file that lies beside the page. */
async function anchor(): Promise<Uint8Array> {
  return new Uint8Array(await (await answered("anchor.mpanchor")).arrayBuffer());
}

holdOffer();
const nodes = (setting("nodes") || location.origin).split(/\s+/);
const language = preferred();
const parts = {
  nodes,
  // China's hotline for complaints about medicines, where nothing else is set.
  hotline: setting("hotline") || "12315",
  anchor,
  catalogue: (language: string) => catalogues[catalogueOf(language)](),
  check: new Check(async () => ({ anchor: await anchor(), nodes }), async (): Promise<Wording> => ({ language: page.language, messages: await page.catalogue() })),
  packs: new Packs(),
  scanner: new Scanner(),
};
let page: Page;
void pageWords(language).then((text) => {
  page = new Page(parts, language, text);
  new Wedge((scan) => void page.take(scan)).listen(document);
  void page.begin();
  void saveForOffline();
});
