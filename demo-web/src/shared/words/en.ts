import { english as card } from "../card/words/en.js";

/** The labels around the screens of a page, and those of the card, in English. */
export const english = {
  ...card,
  language: "中文",
  skip: "Skip to the content",
  home: "MedProof: home",
  back: "Back",
  problem: "There is a problem",
};
