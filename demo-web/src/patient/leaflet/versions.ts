// Compares a saved medicine's newest leaflet with the one that the patient last saw.

import type { Leaflet, LeafletEdition } from "@medproof/verify";
import { isSameEdition } from "../../shared/leaflet/edition.js";

/** A proved version of a leaflet. */
export interface Version {
  edition: LeafletEdition;
  version: number;
  safetyVersion: number;
}

/** The leaflet fields of a saved pack. Null means that it was proved to have none. */
export interface LeafletState {
  /** The version that the patient last opened, or that was current when they saved the pack. */
  leafletSeen?: Version | null | undefined;
  leafletLatest?: Version | null | undefined;
  /** The pack's `checkedMs` at the last refresh. Each new check of the pack makes another one due. */
  leafletCheckedMs?: number | undefined;
  /** The page's language when the patient chose an edition. The choice lasts while the page has that language. */
  leafletChosenIn?: string | undefined;
}

/** A change to announce, named as its label. */
export type LeafletNews = "leafletSafety" | "leafletChanged" | "leafletFirst" | "leafletWithdrawn";

/** Returns the version in an answer, or null if it has no leaflet. */
export const versionOf = ({ publication }: Leaflet): Version | null =>
  publication && {
    edition: publication.edition,
    version: publication.version,
    safetyVersion: publication.safety_version,
  };

/** Returns the change that the patient has not opened yet. */
export function leafletNews({ leafletSeen: seen, leafletLatest: latest }: LeafletState): LeafletNews | null {
  if (seen === undefined || latest === undefined) return null;
  if (seen === null) return latest && (latest.safetyVersion > 0 ? "leafletSafety" : "leafletFirst");
  // Refreshes request the edition that was seen, so another one means that it is gone.
  if (latest === null || !isSameEdition(seen.edition, latest.edition)) return "leafletWithdrawn";
  if (latest.version === seen.version) return null;
  return latest.safetyVersion > seen.version ? "leafletSafety" : "leafletChanged";
}
