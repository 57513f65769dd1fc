// Copies dispensed packs into "My medicines", the list of the patient page on this origin.

import type { Reading, Verifier } from "@medproof/verify";
import { coversDay, withReasons } from "../patient/hospital_record.js";
import { fieldsFrom } from "../patient/kept.js";
import { namesPack, type Pack, packId, Packs } from "../patient/packs.js";
import { dayCount } from "../shared/hospital/days.js";
import { type Entry, whatIn } from "../shared/hospital/fhir.js";
import { verifier } from "../shared/verifier.js";
import { scanIn } from "./judged.js";
import { whenOf } from "./records.js";
import type { Today } from "./register.js";

/** A pack in the patient's records, as the list would store it. */
export interface Candidate {
  entry: Entry;
  pack: Pack;
  isAdded: boolean;
}

/** Returns one candidate for each pack. `entries` are the newest first, and a pack's newest record counts. */
export async function candidates(entries: Entry[], checked: Map<string, Today>): Promise<Candidate[]> {
  const [parser, stored] = await Promise.all([verifier(), new Packs().all().catch(() => [])]);
  const found = new Map<string, Candidate>();
  for (const entry of entries) {
    const scan = scanIn(entry);
    const read = scan === null ? null : parser.parseScan(scan);
    const reading = read?.result === "read" ? read.readings[0] : undefined;
    if (scan === null || !read || !reading || found.has(scan)) continue;
    const id = packId(scan, read);
    const known = findStored(parser, stored, id, reading);
    const pack = withRecord(known ?? uncheckedPack(id, scan, reading), entry, checked.get(scan));
    found.set(scan, { entry, pack, isAdded: known?.isKept === true && known.hospital?.day === pack.hospital?.day });
  }
  return [...found.values()];
}

/** Saves the packs. Throws if the browser does not store them. */
export async function save(chosen: Candidate[]): Promise<void> {
  const packs = new Packs();
  for (const { pack } of chosen) await packs.change(pack, pack);
  // Without this the browser may evict the list when it needs room.
  if ("storage" in navigator && "persist" in navigator.storage) navigator.storage.persist().catch(() => false);
}

/** Finds the same pack among the stored ones, whichever of its product codes was scanned. */
function findStored(parser: Verifier, stored: Pack[], id: string, reading: Reading): Pack | undefined {
  const same = stored
    .filter((pack) => pack.serial === reading.serial)
    .filter(
      (pack) =>
        namesPack(reading, pack.id) ||
        parser.parseScan(pack.code ?? pack.scan).readings.some((other) => namesPack(other, id)),
    );
  return same.find(({ isKept }) => isKept) ?? same[0];
}

function uncheckedPack(id: string, scan: string, { products, serial }: Reading): Pack {
  const product = products[0]?.replace(/^\d+:/, "") ?? null;
  const unchecked = { overall: "cannot-tell", expiryDay: null, checkedMs: 0, timeMs: null, proof: null } as const;
  return {
    id,
    scan,
    code: scan,
    purpose: "holder",
    isKept: false,
    product,
    serial,
    lot: null,
    reasons: [],
    ...unchecked,
  };
}

function withRecord(pack: Pack, entry: Entry, today: Today | undefined): Pack {
  const record = { name: whatIn(entry), day: dayCount(whenOf(entry)), isSplit: pack.hospital?.isSplit ?? false };
  const verdict = today?.verdict.overall === "cannot-tell" ? undefined : today?.verdict;
  // The record names no lot or expiry date to compare, so its verdict must not hide a mismatch that a scan found.
  const isMismatch = pack.reasons.some((code) => code.startsWith("agreement."));
  const checked = verdict && !isMismatch ? { ...pack, ...fieldsFrom(verdict, { ...pack, purpose: "holder" }) } : pack;
  const hospital = withReasons(record, checked.reasons);
  const isDenied = pack.isDenied === true && !coversDay(hospital, verdict?.axes.since_day ?? null);
  return { ...checked, isKept: true, hospital, isDenied };
}
