// The widget's tag, from what a shop chose.

/** What a shop chose. What is empty is left out. */
export interface Shop {
  product: string;
  code: string;
  purpose: string;
  look: string;
  seller: string;
  lang: string;
  /** Addresses of nodes. */
  nodes: string[];
}

/** Where the files lie, as a page says it, and what the script must be. */
export interface Place {
  folder: string;
  integrity: string;
}

/** The attributes of the widget. */
export function attributes({ nodes, ...chosen }: Shop, anchor: string): [string, string][] {
  return Object.entries({ ...chosen, nodes: nodes.join(" "), anchor }).filter(([, value]) => value !== "");
}

export function scriptTag({ folder, integrity }: Place): string {
  return `<script type="module" src="${markup(`${folder}v1/medproof-verify.js`)}" integrity="${markup(integrity)}"></script>`;
}

/** The element. `inside` stands there until the check has started. */
export function elementTag(shop: Shop, { folder }: Place, inside: string): string {
  const lines = attributes(shop, `${folder}anchor.mpanchor`).map(([name, value]) => `  ${name}="${markup(value)}"`);
  return ["<medproof-verify", `${lines.join("\n")}>`, `  ${markup(inside)}`, "</medproof-verify>"].join("\n");
}

/** A text as a page has to write it, so that it stays a text. */
export function markup(text: string): string {
  return text.replaceAll(/[&<>"\u0000-\u001f\u007f]/gu, (letter) => `&#${letter.codePointAt(0)};`);
}
