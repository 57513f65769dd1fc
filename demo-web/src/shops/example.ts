// The page in the zip file: an example, the five steps, and the lines to copy.

import { type Place, type Shop, elementTag, markup, scriptTag } from "./tag.js";
import { type ShopWords, words } from "./words/index.js";

/** Where a shop puts the folder. */
export const TOP = "/medproof/";

/** The example page for a shop, in its language first. `notice` says in each language what is left to do. */
export function examplePage(
  shop: Shop,
  language: string,
  integrity: string,
  notice?: (text: ShopWords, tag: string) => string,
): string {
  const [here, top]: Place[] = ["", TOP].map((folder) => ({ folder, integrity })) as [Place, Place];
  const languages = words(language) === words("en") ? ["en", "zh-Hans"] : ["zh-Hans", "en"];
  const texts = languages.map((tag) => ({ tag, text: words(tag) }));
  const both = (name: keyof ShopWords) =>
    texts.map(({ tag, text }) => `<span lang="${tag}">${markup(text[name])}</span>`).join(" · ");
  const inside = words(shop.lang || language);
  const copied = `${scriptTag(top)}\n\n${elementTag(shop, top, inside.notStarted)}`;
  return `<!doctype html>
<html lang="${languages[0]}">
<head>
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="${policy(shop.nodes)}">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>${markup(texts.map(({ text }) => text.example).join(" · "))}</title>
<link rel="stylesheet" href="example.css">
${scriptTag(here)}
</head>
<body>
<main>
<h1>${both("example")}</h1>
${notice ? texts.map(({ tag, text }) => `<p class="notice" lang="${tag}">${markup(notice(text, tag))}</p>\n`).join("") : ""}
${elementTag(shop, here, inside.needsServer)}

${texts.map(({ tag, text }) => steps(tag, text)).join("\n")}
<h2 id="lines">${both("tagTitle")}</h2>
<pre tabindex="0" role="region" aria-labelledby="lines">${markup(copied).replaceAll("&#10;", "\n")}</pre>
</main>
</body>
</html>
`;
}

/** All that the page may do: nothing but its own files, and the nodes. */
function policy(nodes: string[]): string {
  const origins = nodes.map((node) => new URL(node).origin);
  return markup(
    [
      "default-src 'self'",
      "script-src 'self' 'wasm-unsafe-eval'",
      ["connect-src 'self'", ...new Set(origins)].join(" "),
    ].join("; "),
  );
}

/** Tells a shop when to replace its trust file. */
export function renewal(language: string, ends: Date): string {
  const locale = words(language) === words("en") ? "en-GB" : "zh-Hans";
  return words(language).renew.replace("{day}", ends.toLocaleDateString(locale, { dateStyle: "long" }));
}

export const stepsOf = (text: ShopWords): string[] => [text.step1, text.step2, text.step3, text.step4, text.step5];

function steps(tag: string, text: ShopWords): string {
  return `<section lang="${tag}">
<h2>${markup(text.steps)}</h2>
<ol>
${stepsOf(text)
  .map((step) => `<li>${markup(step)}</li>`)
  .join("\n")}
</ol>
</section>`;
}
