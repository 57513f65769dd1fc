// The warning above a leaflet. It comes from the node, because no proof covers the organisation's own recall notices.

import type { Warning } from "@medproof/verify/ui/leaflet/reader.js";
import { printable } from "@medproof/verify/ui/printable.js";
import { api, body } from "../../api/client.js";
import type { Language } from "../../i18n/language.js";
import { translate, translator } from "../../i18n/messages.js";
import { stateOf } from "../items/labels.js";
import { MESSAGES as ITEM_MESSAGES } from "../items/messages.js";
import { loadBatches } from "./api.js";
import { MESSAGES } from "./messages.js";

/** Loads the restriction on a batch, or on a medicine and its batches. A failed request is a warning too. */
export async function loadWarning(
  product: string,
  lot: string | undefined,
  language: Language,
): Promise<Warning | null> {
  const t = translator(MESSAGES, language);
  try {
    return (await restriction(product, lot, language)) ?? (lot ? null : await recalledBatches(product, language));
  } catch {
    return { tone: "warn", title: t("recallUnknown"), lines: [t("recallUnknownDetail")] };
  }
}

async function restriction(product: string, lot: string | undefined, language: Language): Promise<Warning | null> {
  const t = translator(ITEM_MESSAGES, language);
  const { state, notice } = lot
    ? await body(api.GET("/v1/lots/details", { params: { query: { product, lot } } }))
    : await body(api.GET("/v1/medicines/details", { params: { query: { product } } }));
  if (state === "active" && !notice) return null;
  const [name, tone] = stateOf(notice ? "recalled" : state);
  const lines = lot ? [t("batchNumber", { lot: printable(lot) })] : [];
  return {
    tone: tone === "error" ? "bad" : "warn",
    title: t("restricted", { state: translate(name, language) }),
    lines,
  };
}

async function recalledBatches(product: string, language: Language): Promise<Warning | null> {
  const lots = (await loadBatches(product))
    .filter(({ state }) => state === "recalled" || state === "withdrawn")
    .map(({ lot }) => printable(lot));
  return lots.length === 0
    ? null
    : {
        tone: "warn",
        title: translator(MESSAGES, language)("recalledBatches", { count: lots.length }),
        lines: [lots.join(", ")],
      };
}
