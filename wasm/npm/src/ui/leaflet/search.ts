import { element } from "../dom.js";
import { button } from "../fields.js";
import { filled } from "../language.js";
import type { Locale } from "./locale.js";
import { MAX_MATCHES, markMatches } from "./matches.js";

/** Builds the search field, and the row with the number of matches and the buttons that step through them. */
export function search(
  { text }: Locale,
  article: HTMLElement,
  reveal: (match: HTMLElement) => void,
): { field: HTMLElement; results: HTMLElement } {
  const attributes = {
    type: "search",
    placeholder: text.search,
    "aria-label": text.searchLabel,
    enterkeyhint: "search",
    autocomplete: "off",
    dir: "auto",
  };
  const field = element("input", attributes) as HTMLInputElement;
  const count = element("span", { id: "matches", role: "status" });
  let [query, index] = ["", 0];
  let matches: HTMLElement[][] = [];
  let timer: ReturnType<typeof setTimeout> | undefined;
  const move = (step: number) => {
    clearTimeout(timer);
    for (const mark of matches[index] ?? []) mark.className = "";
    if (query === field.value.trim()) index = (index + step + matches.length) % (matches.length || 1);
    else [query, index, matches] = [field.value.trim(), 0, markMatches(article, field.value)];
    const current = matches[index] ?? [];
    for (const mark of current) mark.className = "current";
    const total = matches.length < MAX_MATCHES ? matches.length : `${MAX_MATCHES}+`;
    count.textContent =
      matches.length > 0 ? filled(text.matches, { index: index + 1, count: total }) : query && text.noMatch;
    for (const arrow of arrows) arrow.hidden = matches.length === 0;
    if (current[0]) reveal(current[0]);
  };
  const arrows = (["previous", "next"] as const).map((name) => {
    const arrow = button(
      "",
      "arrow",
      () => {
        move(name === "next" ? 1 : -1);
      },
      name,
    );
    arrow.setAttribute("aria-label", text[name]);
    arrow.hidden = true;
    return arrow;
  });
  const handleInput = (event: Event) => {
    clearTimeout(timer);
    // Unfinished pinyin is not a query.
    if (!(event instanceof InputEvent && event.isComposing && /^(zh|ja)/.test(article.lang)))
      timer = setTimeout(move, DEBOUNCE_MS, 0);
  };
  field.addEventListener("input", handleInput);
  field.addEventListener("compositionend", handleInput);
  field.addEventListener("keydown", (event) => {
    // Outside the shadow root, scanners and shortcuts cannot see that the user is typing in a field.
    if (event.key !== "Escape" && event.key !== "Tab") event.stopPropagation();
    if (event.key === "Enter" && !event.isComposing) move(event.shiftKey ? -1 : 1);
  });
  return { field, results: element("div", { class: "results" }, count, ...arrows) };
}

const DEBOUNCE_MS = 200;
