import type { Screen, ScreenName } from "../app.js";
import { accesses } from "./accesses.js";
import { add } from "./add.js";
import { check } from "./check.js";
import { choose } from "./choose.js";
import { keep } from "./keep.js";
import { medicine } from "./medicine.js";
import { medicines } from "./medicines.js";
import { show } from "./show.js";

/** Every screen, and what it cannot be shown without. */
export const screens: Record<ScreenName, Screen> = {
  medicines: { draw: medicines },
  medicine: { draw: medicine, needsEntry: true },
  add: { draw: add },
  accesses: { draw: accesses },
  choose: { draw: choose },
  show: { draw: show, needsEntry: true },
  keep: { draw: keep },
  check: { draw: check, isOpen: true },
};
