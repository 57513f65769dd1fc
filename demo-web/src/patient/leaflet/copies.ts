// Keeps the leaflets of My medicines current. The page and the service worker both use it.

import type { LeafletEdition } from "@medproof/verify";
import type { Checker, LeafletAnswer } from "@medproof/verify/flow";
import type { Pack, Packs } from "../packs.js";
import { eraseFiles, eraseUnsaved, loadFile, PROOF, saveFile } from "./files.js";
import { versionOf } from "./versions.js";

/** The saved packs, and the verifier that fetches their leaflets. */
export interface Sources {
  packs: Packs;
  check: Pick<Checker, "leaflet" | "leafletPicture">;
}

/** Returns true if the pack's code names a product, unlike that of a pallet. */
export const namesProduct = ({ id }: Pack): boolean => /^\d:/.test(id);

/** Refreshes the leaflet of each saved pack that was checked since its last refresh. All texts come before any picture. */
export async function refreshCopies(sources: Sources, preferred: LeafletEdition, onChange?: () => void): Promise<void> {
  const { packs, check } = sources;
  const pictures = new Map<string, string[]>();
  for (const pack of await packs.kept()) {
    if (!namesProduct(pack) || pack.checkedMs === 0 || pack.leafletCheckedMs === pack.checkedMs) continue;
    const answer = await check
      .leaflet(pack.code ?? pack.scan, { ...(pack.leafletSeen?.edition ?? preferred), lot: pack.lot })
      .catch(() => null);
    // Without a connection the other packs would wait just as long.
    if (answer?.attempts.every(({ outcome }) => outcome === "network" || outcome === "timeout")) break;
    if (!answer?.is_current) continue;
    // The patient may remove the pack, or open another edition, during the request or while the copy is saved.
    const isUnchanged = (stored: Pack) => stored.isKept && isEqual(stored.leafletSeen, pack.leafletSeen);
    const now = await packs.find(pack.id);
    if (!now || !isUnchanged(now)) continue;
    const latest = versionOf(answer);
    await saveCopy(packs, pack, answer, pack.leafletSeen === undefined ? { leafletSeen: latest } : {}, isUnchanged);
    pictures.set(pack.id, answer.pictures);
    if (!isEqual(latest, pack.leafletLatest ?? null)) onChange?.();
  }
  for (const [packId, hashes] of pictures) for (const hash of hashes) await savedPicture(sources, packId, hash);
}

/**
 * Saves a current answer in place of the pack's earlier copy, and `fields` with the pack. If the stored pack fails `appliesTo`, it
 * only becomes due for another refresh.
 */
export async function saveCopy(
  packs: Packs,
  pack: Pack,
  answer: LeafletAnswer,
  fields: Partial<Pack>,
  appliesTo: (stored: Pack) => boolean = () => true,
): Promise<void> {
  const isSaved = answer.proof !== null && (await saveFile(pack.id, PROOF, answer.proof));
  const leafletLatest = versionOf(answer);
  await packs.update(pack.id, (stored) =>
    appliesTo(stored)
      ? { ...fields, leafletLatest, leafletCheckedMs: pack.checkedMs }
      : { leafletCheckedMs: undefined },
  );
  // A copy that is known to be outdated is erased even if the new one found no room.
  const wanted = isSaved || isEqual(leafletLatest, pack.leafletLatest) ? [PROOF, ...answer.pictures] : [];
  await eraseFiles((packId, name) => packId === pack.id && !wanted.includes(name));
  await eraseUnsaved(packs);
}

/** Returns a pack's saved picture, or fetches and saves it. */
export async function savedPicture(
  { packs, check }: Sources,
  packId: string,
  hash: string,
): Promise<Uint8Array | null> {
  const saved = await loadFile(packId, hash);
  if (saved) return saved;
  const file = await check.leafletPicture(hash);
  // The pack may have been removed during the download.
  if (file && (await saveFile(packId, hash, file))) await eraseUnsaved(packs);
  return file;
}

const isEqual = (left: unknown, right: unknown): boolean => JSON.stringify(left) === JSON.stringify(right);
