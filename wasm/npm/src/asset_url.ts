/**
 * Returns the address of the package's `dist` folder if `url` is in Vite's cache of dependencies. Vite 7's development server
 * moves the scripts there, and leaves the other files behind.
 */
export function unmovedFolder(url: string): string | null {
  const [modules, moved] = url.split("/.vite/deps/");
  return moved ? `${modules}/@medproof/verify/dist/` : null;
}

/** Corrects the URL of a file at the top of `dist`. */
export function assetUrl(url: URL): URL | string {
  return unmovedFolder(url.href)?.concat(url.pathname.replace(/.*\//, "")) ?? url;
}
