// The saved leaflets and their pictures. They have their own database, so that listing the packs does not read them.

import { finished, objectStore } from "@medproof/verify/ui/database.js";
import type { Packs } from "../packs.js";

/** The name of a pack's saved proof. Its pictures are named by their hashes. */
export const PROOF = "proof";

/** Returns one of a pack's files, or null if it is not saved. */
export async function loadFile(packId: string, name: string): Promise<Uint8Array | null> {
  const row = await inStore("readonly", (store) =>
    finished<{ bytes: Uint8Array } | undefined>(store.get([packId, name])),
  ).catch(() => null);
  return row?.bytes ?? null;
}

/** Saves a file. Returns false if the browser has no room for it. */
export function saveFile(packId: string, name: string, bytes: Uint8Array): Promise<boolean> {
  return inStore("readwrite", (store) => finished(store.put({ id: [packId, name], bytes }))).then(
    () => true,
    () => false,
  );
}

/** Erases the files that `isUnwanted` selects. */
export function eraseFiles(isUnwanted: (packId: string, name: string) => boolean): Promise<void> {
  return inStore("readwrite", async (store) => {
    for (const key of (await finished(store.getAllKeys())) as [string, string][])
      if (isUnwanted(...key)) store.delete(key);
  });
}

/** Erases the leaflets of all packs that are not in My medicines. */
export async function eraseUnsaved(packs: Packs): Promise<void> {
  const all = await packs.all();
  await eraseFiles((packId) => !all.some(({ id, isKept }) => isKept && id === packId));
  for (const { id } of all.filter(({ isKept, leafletSeen }) => !isKept && leafletSeen !== undefined)) {
    await packs.renew(id, {
      leafletSeen: undefined,
      leafletLatest: undefined,
      leafletCheckedMs: undefined,
      leafletChosenIn: undefined,
    });
  }
}

const inStore = objectStore("medproof-leaflets", "files");
