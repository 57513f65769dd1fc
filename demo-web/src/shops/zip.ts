import { strToU8, unzipSync } from "fflate";
import { answered } from "../shared/pinned.js";
import { examplePage, renewal } from "./example.js";
import { packed } from "./packed.js";
import type { Shop } from "./tag.js";
import type { TrustFile } from "./trust_file.js";

/** The zip file for one shop: that of all, with a trust file, and an example of what the shop chose. */
export async function zipFor(
  shop: Shop,
  language: string,
  integrity: string,
  trust: TrustFile,
): Promise<Uint8Array<ArrayBuffer>> {
  const zip = await (await answered("medproof-widget.zip")).arrayBuffer();
  const page = strToU8(examplePage(shop, language, integrity, (_, tag) => renewal(tag, trust.ends)));
  return packed({
    ...unzipSync(new Uint8Array(zip)),
    "medproof/index.html": page,
    "medproof/anchor.mpanchor": trust.bytes,
  });
}
