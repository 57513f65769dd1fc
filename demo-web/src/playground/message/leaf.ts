import type { FieldName } from "../words/fields/en.js";
import type { As, Cursor, GroupName } from "./cursor.js";

/** Name, length (of which some tell by their first bytes), and how it is shown. */
type Part = [name: FieldName, length: number | ((cursor: Cursor) => number), as?: As];

const limits: Part = ["limits", (cursor) => (cursor.peek() === 1 ? 7 : 1)];
const place: Part = ["place", (cursor) => (cursor.peek() === 1 ? 13 : 33)];
const prior: Part = ["prior", (cursor) => [1, 36, 3][cursor.peek()] ?? 1];
const state: Part = ["state", 1, "state"];
const history: Part[] = [["events", 4, "number"], ["custody", 32]];
const lotReference: Part = ["lotReference", 28];
const productDetails: Part[] = [["infoHash", 32], ["randomSerials", 1, "number"], limits];
const lot: Part = ["lot", (cursor) => 1 + cursor.peek(), "text"];

/** The fields of each type of leaf (`docs/reference/format.md`, section 5), and what the record is called. */
const LEAVES: Record<number, [GroupName, Part[]]> = {
  1: ["product", [state, ["issuer", 4, "number"], ...productDetails]],
  2: ["alias", [["otherCode", (cursor) => 2 + cursor.peek(1), "text"]]],
  3: ["lot", [state, ["expiry", 4, "day"], ["issuer", 4, "number"], ["role", 1, "role"], ["keyNumber", 2, "number"], ["releaseDay", 4, "day"], lot]],
  4: ["pack", [state, lotReference, prior, ["quantity", 2, "number"], ["since", 4, "day"], place, ["keyNumber", 2, "number"],
    ["registered", 4, "day"], ...history]],
  5: ["alias", [["otherCode", (cursor) => 3 + cursor.peek(1) + cursor.peek(2 + cursor.peek(1)), "text"]]],
  6: ["retired", [state, lotReference, ["place", 32], ...history]],
  7: ["unit", [["generation", 4, "number"]]],
  8: ["unit", [state, prior, ["since", 4, "day"], place, ["children", 4, "number"], ["levels", 1, "number"], limits, ...history]],
  9: ["exposure", []],
  10: ["member", [["memberState", 1, "number"], ["roles", 2], ["keyNumber", 2, "number"], ["infoHash", 32]]],
  11: ["key", [["publicKey", 32], ["validFrom", 8, "time"], ["revokedAt", 8, "time"], ["compromisedSince", 8, "time"]]],
  12: ["record", []],
  17: ["product", [state, ["recorder", 4, "number"], ...productDetails, ["takenOver", 1, "number"], ["lastExpiry", 4, "day"], ["restrictedLots", 1, "number"]]],
  18: ["lot", [state, ["expiry", 4, "day"], ["recorder", 4, "number"], ["role", 1, "role"], ["keyNumber", 2, "number"], ["recordDay", 4, "day"], lot]],
};

/** The type of a lot whose recall a hospital has reported. Its flag says whether it begins like type 3 or type 18. */
const REPORTED_LOT = 26;

/** What the record is called whose value lies so far ahead. */
export function recordAt(cursor: Cursor, ahead: number): GroupName {
  const type = cursor.peek(ahead + 1);
  return type === REPORTED_LOT ? "lot" : (LEAVES[type]?.[0] ?? "record");
}

/** Names the fields of a leaf's value. What is newer than this page, or of no interest here, is one field. */
export function leaf(cursor: Cursor, length: number): void {
  const end = cursor.at + length;
  const isKnown = cursor.peek() === 0;
  cursor.take("leafVersion", 1, "number");
  if (cursor.at < end) {
    let type = isKnown ? cursor.number("leafType", 1) : 0;
    if (type === REPORTED_LOT && end - cursor.at >= 2) type = cursor.peek(end - cursor.at - 2) === 1 ? 18 : 3;
    const [, parts] = LEAVES[type] ?? ["record", []];
    for (const [name, size, as] of parts) {
      const next = typeof size === "number" ? size : cursor.at < end ? size(cursor) : 1;
      // A damaged record may be too short for its fields.
      if (cursor.at + next > end) break;
      cursor.take(name, next, as);
    }
  }
  cursor.take("contents", end - cursor.at);
}
