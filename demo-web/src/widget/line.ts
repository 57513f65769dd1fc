import { element } from "../shared/dom.js";

/** A card behind one line, which says the same in short and opens it. Another card may take its place. */
export function behindLine(card: HTMLElement): HTMLElement {
  const line = element("summary", { part: "line" });
  const made = element("details", { class: "line" }, line, card);
  const draw = () => {
    const now = made.lastElementChild as HTMLElement;
    const sign = now.querySelector("svg")?.cloneNode(true) ?? "";
    made.style.setProperty("--tone", now.style.getPropertyValue("--tone"));
    line.replaceChildren(
      sign,
      element(
        "span",
        {},
        element("b", {}, "MedProof"),
        " ",
        now.dataset["short"] ?? (now.querySelector("h2") ?? now).textContent,
      ),
    );
  };
  draw();
  new MutationObserver(draw).observe(made, { childList: true });
  return made;
}
