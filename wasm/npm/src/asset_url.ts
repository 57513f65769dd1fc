/** Corrects the URL of a file in `dist`. Vite 7's development server moves the scripts, and leaves such files behind. */
export const assetUrl = (url: URL): URL => new URL(url.href.replace("/.vite/deps/", "/@medproof/verify/dist/"));
