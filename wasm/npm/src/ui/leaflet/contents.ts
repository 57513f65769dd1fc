import { element } from "../dom.js";
import { button } from "../fields.js";
import type { Locale } from "./locale.js";

/** Builds the contents list and the button that opens it, or nothing if there are fewer than two headings. */
export function contents(
  { text }: Locale,
  article: HTMLElement,
  reveal: (heading: HTMLElement) => void,
): HTMLElement[] {
  const headings = [...article.querySelectorAll<HTMLElement>("h2, h3, h4, h5")].filter(
    ({ textContent }) => textContent.trim() !== "",
  );
  if (headings.length < 2) return [];
  const list = element("ul", { lang: article.lang, dir: article.dir, translate: "no" });
  const menu = element("nav", { id: "contents", "aria-label": text.contents }, list);
  const setOpen = (isOpen: boolean) => {
    menu.hidden = !isOpen;
    toggle.setAttribute("aria-expanded", String(isOpen));
    if (isOpen) menu.scrollIntoView({ block: "nearest" });
  };
  const toggle = button(
    text.contents,
    "",
    () => {
      setOpen(menu.hidden !== false);
    },
    "contents-toggle",
  );
  for (const heading of headings) {
    const link = button("", heading.localName, () => {
      setOpen(false);
      reveal(heading);
      heading.focus({ preventScroll: true });
    });
    link.append(element("span", {}, ...heading.cloneNode(true).childNodes));
    for (const part of link.querySelectorAll(".placeholder small, br")) part.replaceWith(" ");
    list.append(element("li", {}, link));
  }
  const handleKeyDown = (event: KeyboardEvent) => {
    if (event.key !== "Escape" || menu.hidden !== false) return;
    // A dialog around the reader stays open.
    event.preventDefault();
    event.stopPropagation();
    setOpen(false);
    toggle.focus();
  };
  const handleFocusOut = ({ relatedTarget }: FocusEvent) => {
    if (relatedTarget instanceof Node && relatedTarget !== toggle && !menu.contains(relatedTarget)) setOpen(false);
  };
  for (const part of [toggle, menu]) {
    part.addEventListener("keydown", handleKeyDown);
    part.addEventListener("focusout", handleFocusOut);
  }
  article.addEventListener("click", () => {
    setOpen(false);
  });
  setOpen(false);
  return [toggle, menu];
}
