// Copies dispensed packs into "My medicines", the list of the patient page on this origin.

import type { Verifier } from "@medproof/verify";
import { checkedFields, namesPack, newPack, type Pack, Packs, provesNotice } from "../patient/packs.js";
import { repliesOf } from "../patient/released_record.js";
import { type Entry, whatIn } from "../shared/hospital/fhir.js";
import { verifier } from "../shared/verifier.js";
import type { Judged, Judgement } from "./judged.js";

/** A pack or batch in the patient's records, as the list would store it. */
export interface Candidate {
  entry: Entry;
  pack: Pack;
  /** This patient's records of it. The stored pack may have a relative's too. */
  records: string[];
  isAdded: boolean;
  isExpired: boolean;
}

/** Returns one candidate for each pack or batch. The records are the newest first, and an item's newest record counts. */
export async function candidates({ all }: Judgement): Promise<Candidate[]> {
  const [parser, stored] = await Promise.all([verifier(), new Packs().all().catch(() => [])]);
  const found = new Map<string, Candidate>();
  for (const judged of all) {
    const { item, scan, replies, reasons } = judged.answer;
    if (!item || found.has(item.id)) continue;
    const same = findStored(parser, stored, item.id, scan);
    // Released versions did not mark a scan.
    const known = same && !same.hospital ? { ...same, isScanned: true } : same;
    // The first half of a record's ID is the patient's, which must not be stored.
    const records = all
      .filter(({ answer }) => answer.item?.id === item.id)
      .flatMap(({ entry }) => entry.id?.slice(-32) ?? []);
    found.set(item.id, {
      entry: judged.entry,
      records,
      pack: withRecord(known ?? { ...newPack(item, scan), ...checkedFields(judged.answer, null) }, judged, records),
      isAdded: known?.isKept === true && repliesOf(known).hospital?.dispensedDate === replies.hospital?.dispensedDate,
      isExpired: reasons.includes("expiry.expired"),
    });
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

/** Passes the hospital's current notices and corrections on to the medicines that were added earlier. Only this page can ask for them. */
export async function updateSaved(judgement: Judgement): Promise<void> {
  const packs = new Packs();
  for (const { pack, isAdded, records: own } of await candidates(judgement)) {
    const earlier = (await packs.kept()).filter(
      (other) => other.id !== pack.id && recordsOf(other).some((record) => own.includes(record)),
    );
    if (earlier.length > 0) {
      // The hospital has corrected a record.
      const label = pack.label || earlier[0]?.label;
      await packs.change(pack, { ...pack, ...(label && { label }) });
      for (const other of earlier) await detach(packs, other, own);
    } else if (isAdded)
      await packs.update(pack.id, (stored) => ({
        ...(pack.hospital && { hospital: { ...pack.hospital, records: [...new Set([...recordsOf(stored), ...own])] } }),
        replies: { ...repliesOf(stored), hospital: pack.replies?.hospital ?? null },
      }));
  }
}

/** Takes records off a saved medicine. It stays if another record names it, or if somebody has scanned its own code. */
async function detach(packs: Packs, { id, hospital, isScanned }: Pack, moved: string[]): Promise<void> {
  const records = hospital?.records?.filter((record) => !moved.includes(record)) ?? [];
  if (records.length === 0 && !isScanned) await packs.remove(id);
  else if (hospital) await packs.renew(id, { hospital: { ...hospital, records } });
}

const recordsOf = (pack: Pack): string[] => pack.hospital?.records ?? [];

/** Finds the same pack among the stored ones, whichever of its product codes was scanned. */
function findStored(parser: Verifier, stored: Pack[], id: string, scan: string): Pack | undefined {
  const names = (code: string, packId: string) =>
    parser.parseScan(code).readings.some((reading) => namesPack(reading, packId));
  const same = stored.filter((pack) => names(scan, pack.id) || names(pack.code ?? pack.scan, id));
  return same.find(({ isKept }) => isKept) ?? same[0];
}

/** Adds the hospital's record. A scanned pack keeps its own code and facts: they may show a mismatch that the record cannot. */
function withRecord(pack: Pack, { entry, answer }: Judged, records: string[]): Pack {
  const before = repliesOf(pack);
  const record = answer.replies.hospital;
  const earlier = record?.unreachable ? before.hospital : null;
  const hospital = record && {
    ...record,
    recallReason: record.recallReason ?? earlier?.recallReason ?? null,
    expiryDate: record.expiryDate ?? earlier?.expiryDate ?? null,
    split: before.hospital?.split ?? false,
    unreachable: false,
  };
  const replies = {
    ...before,
    purpose: "holder" as const,
    hospital,
    denied: before.denied === true && answer.tone !== "ok",
  };
  return {
    ...pack,
    isKept: true,
    hospital: {
      name: whatIn(entry),
      isNoticeProved: provesNotice(answer),
      records: [...new Set([...recordsOf(pack), ...records])],
    },
    replies,
  };
}
