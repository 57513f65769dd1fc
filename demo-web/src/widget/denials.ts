// Remembers the packs whose holder did not get them on the dispensing day. Only the holder clears such a "No"; no check does.

/** The packs denied during this visit. They also count in a browser that stores nothing. */
const deniedNow = new Set<string>();

export function isDenied(packId: string): boolean {
  if (deniedNow.has(packId)) return true;
  try {
    return localStorage.getItem(KEY_PREFIX + packId) !== null;
  } catch {
    return false;
  }
}

export function setDenied(packId: string, denied: boolean): void {
  if (denied) deniedNow.add(packId);
  else deniedNow.delete(packId);
  try {
    if (denied) localStorage.setItem(KEY_PREFIX + packId, "1");
    else localStorage.removeItem(KEY_PREFIX + packId);
  } catch {
    // The reply lasts until the page is closed.
  }
}

const KEY_PREFIX = "medproof-denied:";
