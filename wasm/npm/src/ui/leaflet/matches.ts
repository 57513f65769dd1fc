// Finds text across emphasis and line breaks. Letter case, accents, character width and spaces do not matter.

import { TEXT_BLOCKS } from "./article.js";

/** The number of matches at which a search stops. */
export const MAX_MATCHES = 1000;

/** A character's place in a text node. */
interface Position {
  node: Text;
  start: number;
  end: number;
}

/** Replaces the marks in `article` with those for `query`. Returns the `mark` elements of each match, in reading order. */
export function markMatches(article: HTMLElement, query: string): HTMLElement[][] {
  for (const mark of article.querySelectorAll("mark")) mark.replaceWith(...mark.childNodes);
  article.normalize();
  const wanted = fold(query);
  if (wanted === "") return [];
  const matches: Position[][] = [];
  for (const block of article.querySelectorAll(TEXT_BLOCKS)) {
    if (!fold(block.textContent).includes(wanted)) continue;
    const { text, positions } = indexText(block);
    for (
      let at = text.indexOf(wanted);
      at >= 0 && matches.length < MAX_MATCHES;
      at = text.indexOf(wanted, at + wanted.length)
    ) {
      matches.push(positions.slice(at, at + wanted.length));
    }
  }
  // Mark from the end, so that earlier offsets stay valid.
  return matches.reverse().map(mark).reverse();
}

/** Returns a block's folded text, and the origin of each of its code units. */
function indexText(block: Element): { text: string; positions: Position[] } {
  let text = "";
  const positions: Position[] = [];
  const walker = document.createTreeWalker(block, NodeFilter.SHOW_TEXT);
  for (let node = walker.nextNode(); node instanceof Text; node = walker.nextNode()) {
    for (const { 0: character, index: start } of node.data.matchAll(/.[\u0300-\u036f]*/gsu)) {
      text += fold(character);
      while (positions.length < text.length) positions.push({ node, start, end: start + character.length });
    }
  }
  return { text, positions };
}

function mark(match: Position[]): HTMLElement[] {
  const spans = new Map<Text, Position>();
  for (const position of match)
    spans.set(position.node, { ...(spans.get(position.node) ?? position), end: position.end });
  return [...spans.values()].map(({ node, start, end }) => {
    const found = node.splitText(start);
    // Two matches may share a ligature, and the later one has taken it.
    found.splitText(Math.min(end - start, found.length));
    const marked = document.createElement("mark");
    found.replaceWith(marked);
    marked.append(found);
    return marked;
  });
}

const fold = (text: string): string =>
  text
    .normalize("NFKD")
    .toUpperCase()
    .replace(IGNORED, "")
    .replace(/\p{Pd}/gu, "-")
    .replaceAll("’", "'");

/** Spaces, invisible characters, accents, and the optional vowels of Hebrew and Arabic. */
const IGNORED = /\s|\p{Cf}|[\u0300-\u036f]|[\u05b0-\u05bd]|[\u064b-\u0655]/gu;
