import type { ProductInfo, Reading } from "@medproof/verify";
import { medicineName } from "../shared/answer/medicine.js";
import { element } from "../shared/dom.js";
import { printable } from "../shared/printable.js";
import { gtinOfPzn } from "../shared/product.js";
import type { App } from "./app.js";
import type { Pack } from "./packs.js";

/** What a medicine is called, as it was proved. */
export type Named = Pick<Pack, "names" | "size" | "hospital">;

export const namedBy = (product: ProductInfo): Named => ({
  names: [product.name_en, product.name_zh],
  size: [product.strength, product.pack_size],
});

/** Name, strength and pack in one line; without a proved name, the one in the hospital's record, or null. */
export function medicineOf(
  app: Pick<App, "text" | "language">,
  { names: [name_en, name_zh] = ["", ""], size: [strength, pack_size] = ["", ""], hospital }: Named,
): string | null {
  return medicineName(app, { name_en, name_zh, strength, pack_size }) ?? (printable(hospital?.name ?? "") || null);
}

/** The name of the medicine in hand, or else its product code. What is not known yet is asked for by the product alone, and kept. */
export function medicineLine(app: App, reading: Reading | undefined, pack: Pack | null): HTMLElement {
  const line = element("p", { id: "medicine" });
  const product = reading?.products[0]?.replace(/^\d+:/, "");
  const show = (named: Named | null | undefined) => {
    const medicine = named && medicineOf(app, named);
    if (medicine) line.textContent = medicine;
    return Boolean(medicine);
  };
  const ask = async () => {
    if (show(pack) || !product) return;
    const named = await namesOf(app, product);
    if (named && show(named) && pack) await app.packs.change(pack, named as Partial<Pack>);
  };
  // Without its name the answer is as right.
  void ask()
    .catch(() => undefined)
    .then(() => {
      if (!product) line.remove();
      else line.textContent ||= `${app.text.codeProduct} ${product}`;
    });
  return line;
}

/** What a product is called: as it is known of another pack, else by asking for the product alone. */
export async function namesOf(app: Pick<App, "check" | "packs">, product: string): Promise<Named | null> {
  const known = (await app.packs.all().catch(() => [])).find((pack) => pack.product === product && pack.names);
  if (known) return { names: known.names, size: known.size } as Named;
  const gtin = gtinOf(product);
  // The request names no pack. A trace code cannot leave its serial out, so it gets one of zeros.
  const code = gtin ? `]d201${gtin}` : /^[\dA-Z]{7}$/.test(product) && `]C0${product.padEnd(20, "0")}`;
  const info = code && (await infoOf(app, code));
  return info ? namedBy(info) : null;
}

/** What is being asked, or was told, about products: a page that is drawn again asks nobody again. */
const asked = new Map<string, Promise<ProductInfo | null>>();

function infoOf(app: Pick<App, "check">, code: string): Promise<ProductInfo | null> {
  const info = asked.get(code) ?? app.check.product(code);
  asked.set(code, info);
  const forget = () => asked.delete(code);
  void info.then((found) => found ?? forget(), forget);
  return info;
}

/** A product's code as GTIN; null where it has none. */
export function gtinOf(code: string): string | null {
  if (/^\d{14}$/.test(code)) return code;
  return /^\d{8}$/.test(code) ? gtinOfPzn(code) : null;
}
