import type { Feature } from "../feature.js";

/** Every feature, in the order of the folders' names. */
export const FEATURES: Feature[] = Object.values(
  import.meta.glob<Feature>("./*/index.tsx", { eager: true, import: "feature" }),
);
