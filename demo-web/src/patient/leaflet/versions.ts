// Compares a saved medicine's newest leaflet with the one that the patient last saw.

import type { LeafletEdition } from "@medproof/verify";
import type { LeafletAnswer } from "@medproof/verify/flow";
import { isSameEdition } from "@medproof/verify/ui/leaflet/edition.js";

/** A proved version of a leaflet. */
export interface Version {
  edition: LeafletEdition;
  version: number;
  safetyVersion: number;
  /** The latest safety change in any language or market. Released versions did not store it. */
  anySafetyVersion?: number;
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
export type LeafletNews =
  "leafletSafety" | "leafletOtherSafety" | "leafletChanged" | "leafletFirst" | "leafletWithdrawn";

/** Returns the version in an answer, or null if it has no leaflet. */
export const versionOf = ({ publication, alerts }: LeafletAnswer): Version | null =>
  publication && {
    edition: publication.edition,
    version: publication.version,
    safetyVersion: publication.safety_version,
    anySafetyVersion: alerts?.any_safety_version ?? 0,
  };

/** Returns the change that the patient has not opened yet. */
export function leafletNews({ leafletSeen: seen, leafletLatest: latest }: LeafletState): LeafletNews | null {
  if (seen === undefined || latest === undefined) return null;
  if (seen === null) return latest && (latest.safetyVersion > 0 ? "leafletSafety" : "leafletFirst");
  // Refreshes request the edition that was seen, so another one means that it is gone.
  if (latest === null || !isSameEdition(seen.edition, latest.edition)) return "leafletWithdrawn";
  if (latest.safetyVersion > seen.version) return "leafletSafety";
  if ((latest.anySafetyVersion ?? 0) > Math.max(seen.version, seen.anySafetyVersion ?? 0)) return "leafletOtherSafety";
  return latest.version === seen.version ? null : "leafletChanged";
}

/** Returns true for a safety change in any edition. */
export const isSafetyNews = (news: LeafletNews | null): boolean =>
  news === "leafletSafety" || news === "leafletOtherSafety";
