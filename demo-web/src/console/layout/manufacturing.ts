// Whether a hospital or pharmacy sees the manufacturing pages. `init` gives a member every role, but few hospitals need them.

import { useSyncExternalStore } from "react";
import { type User, useUser } from "../auth/user.js";

const STORAGE_KEY = "medproof-manufacturing";
const listeners = new Set<() => void>();
let isRequested = load();

/** Returns true if the member dispenses, and also has a role with manufacturing pages. */
export const canToggleManufacturing = (user: User): boolean =>
  dispenses(user) && user.member_roles.some((role) => role === "manufacturer" || role === "wholesaler");

/** Returns true if menus and buttons should offer manufacturing. The pages themselves always open. */
export function useShowsManufacturing(): boolean {
  const user = useUser();
  return useSyncExternalStore(subscribe, () => isRequested) || !dispenses(user);
}

/** Shows or hides manufacturing, and remembers the choice in this browser. */
export function setShowsManufacturing(isShown: boolean): void {
  isRequested = isShown;
  try {
    localStorage.setItem(STORAGE_KEY, String(isShown));
  } catch {
    // Without storage, the choice lasts until the page is reloaded.
  }
  for (const listener of listeners) listener();
}

/** Returns true for the staff of hospitals and pharmacies. */
export const dispenses = ({ member_roles: roles }: User): boolean =>
  roles.includes("hospital") || roles.includes("pharmacy");

function load(): boolean {
  try {
    return localStorage.getItem(STORAGE_KEY) === "true";
  } catch {
    return false;
  }
}

function subscribe(listener: () => void): () => void {
  listeners.add(listener);
  return () => listeners.delete(listener);
}
