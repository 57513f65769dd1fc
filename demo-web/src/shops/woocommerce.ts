// Builds the WooCommerce plug-in for one shop.

import { strToU8, unzipSync } from "fflate";
import { answered } from "../shared/pinned.js";
import { toBase64 } from "../widget/anchor.js";
import type { Source } from "./embed.js";
import { packed } from "./packed.js";
import type { Shop } from "./tag.js";

const SOURCE_FOLDER = "../../plugins/woocommerce/";
const SOURCES = import.meta.glob<string>("../../plugins/woocommerce/**/*.{php,js}", {
  query: "?raw",
  import: "default",
  eager: true,
});
const WIDGET_FOLDER = "medproof/v1/";

/** Returns a zip with the plug-in, its own copy of the widget, and the shop's anchor and nodes in `config.json`. */
export async function pluginZip(
  { nodes, look, seller, lang }: Shop,
  { integrity, trust }: Source,
): Promise<Uint8Array<ArrayBuffer>> {
  const widget = unzipSync(new Uint8Array(await (await answered("medproof-widget.zip")).arrayBuffer()));
  // Each version gets its own folder, so that no browser mixes cached files of two versions.
  const folder = `widget-${integrity
    .replaceAll(/^sha384|\W/g, "")
    .slice(0, 12)
    .toLowerCase()}/`;
  const config = {
    anchor: toBase64(trust.bytes),
    nodes,
    script: `${folder}medproof-verify.js`,
    integrity,
    attributes: { look, seller, lang },
  };
  const files: Record<string, Uint8Array> = { "medproof/config.json": strToU8(JSON.stringify(config, null, 2)) };
  for (const [path, text] of Object.entries(SOURCES)) files[path.replace(SOURCE_FOLDER, "medproof/")] = strToU8(text);
  for (const [path, bytes] of Object.entries(widget)) {
    if (path.startsWith(WIDGET_FOLDER)) files[path.replace(WIDGET_FOLDER, `medproof/${folder}`)] = bytes;
  }
  return packed(files);
}
