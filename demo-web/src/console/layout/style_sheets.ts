// Replaces `dynamicCSS` of `@rc-component/util` (see `vite.console.config.ts`). That module adds `<style>` elements, which
// the Content-Security-Policy forbids, and some of its callers pass no nonce. Constructed style sheets need none.

interface Options {
  mark?: string;
  priority?: number;
}

const sheets = new Map<string, { sheet: CSSStyleSheet; priority: number }>();

function publish(): void {
  document.adoptedStyleSheets = [...sheets.values()]
    .toSorted((a, b) => a.priority - b.priority)
    .map(({ sheet }) => sheet);
}

/** Adds or replaces the styles under `key`. Returns a detached element, because callers set attributes on the result. */
export function updateCSS(css: string, key: string, { mark = "", priority = 0 }: Options = {}): HTMLStyleElement {
  const existing = sheets.get(mark + key);
  const sheet = existing?.sheet ?? new CSSStyleSheet();
  // Constructed sheets come last in the cascade. The layer lets the console's own styles win.
  sheet.replaceSync(`@layer antd { ${css} }`);
  if (!existing) {
    sheets.set(mark + key, { sheet, priority });
    publish();
  }
  return document.createElement("style");
}

/** Adds styles that are never replaced. */
export const injectCSS = (css: string, options?: Options): HTMLStyleElement => updateCSS(css, css, options);

/** Removes the styles under `key`. */
export function removeCSS(key: string, { mark = "" }: Options = {}): void {
  if (sheets.delete(mark + key)) publish();
}

/** Part of the icons' `cssUtils`. The console has no shadow roots. */
export const getShadowRoot = (): null => null;

/** Part of the icons' `cssUtils`, which warns only in development builds. */
export const warningOnce = (): void => undefined;
