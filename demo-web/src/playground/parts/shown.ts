import { STATES, day, moment, sentence } from "@medproof/verify/explain";
import { printable } from "@medproof/verify/ui/printable.js";
import type { App } from "../app.js";
import { type Field, valueOf } from "../message/cursor.js";

/** What a field says now, in words; nothing for hashes and the like. */
export function shown({ catalogue, language, text }: App, { as, start, length }: Field, proof: Uint8Array): string {
  const value = valueOf(proof.subarray(start, start + length), as);
  if (typeof value !== "bigint") return printable(value ?? "");
  const name = (code: string) => sentence(catalogue, code).title;
  if (as === "state") return name(`state-name.${STATES[Number(value) - 1] ?? "newer"}`);
  if (as === "role") return name(value >= 1n && value <= 5n ? `role.${value}` : "role.other");
  if (as === "time" && value === 0n) return text.never;
  const isDate = (as === "time" && value < LAST_MS) || (as === "day" && value * DAY_MS < LAST_MS);
  if (!isDate) return new Intl.NumberFormat(language).format(value);
  return as === "day" ? day(language, Number(value)) : moment(language, value);
}

const DAY_MS = 86_400_000n;
/** No calendar goes further. */
const LAST_MS = 8_640_000_000_000_000n;
