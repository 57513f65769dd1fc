/** Made by the build: `pinned_files.ts`. */
declare module "medproof:files" {
  const files: Record<"wasm" | "fallback" | "en" | "zh-Hans", { url: string; integrity: string }>;
  export default files;
}

/** Made by the build: `pinned_files.ts`. */
declare module "medproof:node-messages" {
  const files: Record<"en" | "zh-Hans", { url: string; integrity: string }>;
  export default files;
}

/** Made by the build: `pinned_module.ts`. */
declare module "medproof:leaflet-reader" {
  const file: { url: string; integrity: string };
  export default file;
}
