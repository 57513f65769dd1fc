import type { Assessment } from "../../answer/index.js";
import { element } from "../dom.js";
import { button, textField } from "../fields.js";
import type { AnswerWords } from "./words/en.js";

/** Returns true if the answer is about one settled item. Saving would make a pack that is dispensed and on offer the person's own. */
export const maySave = ({ item, tone, question, purpose }: Assessment): boolean =>
  item !== null &&
  !(purpose === "buyer" && item.dispensedDate !== null) &&
  tone !== "cannot-tell" &&
  question?.kind !== "purpose" &&
  question?.kind !== "typing";

/** Builds the button that saves a medicine. For one that the register does not know, it says why, and asks for a name. */
export function saveOffer(
  text: AnswerWords,
  { tone, medicine }: Assessment,
  save: (label: string) => void,
): HTMLElement {
  if (tone !== "unknown") return button(text.keep, "plain", () => save(""), "keep");
  const { whole, input } = textField("own-name", text.ownName, "");
  input.maxLength = MAX_LABEL_LENGTH;
  const offer = element(
    "form",
    { class: "save-offer" },
    element("p", {}, text.keepUnknownWhy),
    !medicine && whole,
    element("button", { class: "main", id: "keep" }, text.keepUnknown),
  );
  offer.addEventListener("submit", (event) => {
    event.preventDefault();
    save(input.value.replace(/\s+/g, " ").trim());
  });
  return offer;
}

export const MAX_LABEL_LENGTH = 40;
