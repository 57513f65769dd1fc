// The camera's live picture, with its status line and controls.

import { element } from "../dom.js";
import { button } from "../fields.js";
import { Camera } from "./camera.js";
import type { Scanner } from "./scanner.js";
import type { ScanWords } from "./words/en.js";

/** A view that uses the camera from `enter` until `leave`. */
export interface Viewfinder {
  title: string;
  content: HTMLElement[];
  enter: () => void;
  leave: () => void;
}

/** Builds the view. `onCodes` returns true to stop the camera. */
export function viewfinder(
  { text, scanner }: { text: ScanWords; scanner: Scanner },
  onCodes: (codes: string[], told: HTMLElement) => Promise<boolean>,
  buttons: (looking: Camera, told: HTMLElement) => HTMLElement[],
): Viewfinder {
  const video = element("video", { playsinline: "", "aria-label": text.cameraTitle }) as HTMLVideoElement;
  video.muted = true;
  const told = element("p", { class: "told", role: "status" }, text.cameraStart);
  const looking = new Camera(video, scanner);
  const hint = element("p", {}, text.cameraHint);
  const options = element("div", { class: "options" }, ...buttons(looking, told));
  const enter = async () => {
    const fault = (await looking.start()) ?? (await run());
    if (!fault) return;
    looking.stop();
    told.textContent = text[fault];
    video.hidden = true;
    hint.remove();
  };
  const run = () => {
    told.textContent = text.cameraLooking;
    if (looking.hasLight()) options.append(lightButton(text, looking));
    if (looking.hasZoom()) options.append(zoomButton(text, looking));
    return looking.look((codes) => onCodes(codes, told));
  };
  return {
    title: text.cameraTitle,
    content: [
      element("div", { class: "view" }, video, element("div", { class: "aim" })),
      element("div", { class: "controls" }, told, hint, options),
    ],
    enter: () => void enter(),
    leave: () => looking.stop(),
  };
}

function lightButton(text: ScanWords, looking: Camera): HTMLElement {
  let isOn = false;
  return button(text.light, "plain", () => void looking.light((isOn = !isOn)));
}

/** Zooms in at once, because a small code has too few pixels at the distance where a phone can focus. */
function zoomButton(text: ScanWords, looking: Camera): HTMLElement {
  let isZoomed = false;
  const toggle = async (): Promise<void> => {
    if (await looking.zoom(!isZoomed)) isZoomed = !isZoomed;
    control.textContent = isZoomed ? text.zoomOut : text.zoomIn;
  };
  const control = button(text.zoomIn, "plain", () => void toggle(), "zoom");
  void toggle();
  return control;
}
