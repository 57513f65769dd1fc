import type { Assessment } from "@medproof/verify/answer";
import { printable } from "@medproof/verify/ui/printable.js";
import { nameIn } from "@medproof/verify/ui/product.js";
import type { Pack } from "./packs.js";

/** Returns the proved name and strength, or else the name that an earlier version or the hospital's record stored. */
export function medicineOf(language: string, answer: Assessment | null, pack: Pack | null): string | null {
  const [name_en, name_zh] = pack?.names ?? ["", ""];
  const { name, strength } = answer?.medicine ?? {
    name: nameIn(language, { name_en, name_zh }),
    strength: pack?.size?.[0],
  };
  return printable(name ? [name, strength].filter(Boolean).join(" ") : (pack?.hospital?.name ?? "")) || null;
}
