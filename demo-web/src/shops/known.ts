import type { Verifier } from "@medproof/verify";
import { answered } from "../shared/pinned.js";
import { trusted } from "../shared/hospital/trust.js";
import type { Shop } from "./tag.js";

/** A product to show the widget with. Only a demonstration's chain says which packs there are. */
export async function example(verifier: Verifier): Promise<Pick<Shop, "product">> {
  const none = { product: "" };
  if (!(await trusted()).demo) return none;
  const told = (await answered("/demo.json").then(
    (answer) => answer.json(),
    () => null,
  )) as { outcomes: { ok: { scan: string } } } | null;
  const [reading] = told ? verifier.parseScan(told.outcomes.ok.scan).readings : [];
  const gtin = reading?.products[0]?.slice(2);
  return gtin ? { product: gtin } : none;
}
