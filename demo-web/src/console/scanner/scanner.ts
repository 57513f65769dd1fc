// Keyboard-wedge scanners work on every page, wherever the focus is.

import { useLayoutEffect, useRef } from "react";
import { Wedge } from "../../shared/wedge.js";

/** A scan goes to the newest handler of the highest level. */
export type ScanLevel = "fallback" | "page" | "dialog";

const LEVELS: ScanLevel[] = ["dialog", "page", "fallback"];
const handlers: { level: ScanLevel; handle: (scan: string) => void }[] = [];

/** Some wristbands have only a few digits. */
const MIN_SCAN_LENGTH = 3;

let hasCapsLock = false;

/** Returns true if Caps Lock was on at the last key. It swaps upper and lower case in what most scanners type. */
export const isCapsLockOn = (): boolean => hasCapsLock;

/** Starts listening for scans. */
export function startScanner(): void {
  // A browser's autofill sends key events that are not keyboard events.
  document.addEventListener(
    "keydown",
    (event) => (hasCapsLock = event instanceof KeyboardEvent && event.getModifierState("CapsLock")),
    { capture: true },
  );
  new Wedge((scan) => {
    removeFromFocusedField(scan);
    dispatchScan(scan);
  }, MIN_SCAN_LENGTH).listen(document);
}

/** Handles `scan` as if a scanner had read it. */
export function dispatchScan(scan: string): void {
  LEVELS.map((level) => handlers.findLast((handler) => handler.level === level))
    .find(Boolean)
    ?.handle(scan);
}

/** Sends scans to `handle` while the component is mounted. Pass `undefined` to leave them to the next handler. */
export function useScanner(handle: ((scan: string) => void) | undefined, level: ScanLevel = "page"): void {
  const latest = useRef(handle);
  const isEnabled = handle !== undefined;
  useLayoutEffect(() => {
    latest.current = handle;
  });
  useLayoutEffect(() => {
    if (!isEnabled) return undefined;
    const handler = { level, handle: (scan: string) => latest.current?.(scan) };
    handlers.push(handler);
    return () => void handlers.splice(handlers.indexOf(handler), 1);
  }, [isEnabled, level]);
}

/** A scan is recognised only at its end. By then its characters are in the focused field, such as a quantity. */
function removeFromFocusedField(scan: string): void {
  const field = document.activeElement;
  if (!(field instanceof HTMLInputElement)) return;
  const typed = scan.replaceAll("\u001d", "");
  const start = field.value.lastIndexOf(typed);
  if (start < 0) return;
  // React notices only values that are set through the prototype.
  Reflect.set(
    HTMLInputElement.prototype,
    "value",
    field.value.slice(0, start) + field.value.slice(start + typed.length),
    field,
  );
  field.dispatchEvent(new Event("input", { bubbles: true }));
}
