import { type Scanner, Superseded } from "./scanner.js";

/** Why there is no picture: the name of the label that says it. */
export type CameraFault = "cameraRefused" | "cameraNone" | "cameraFault" | "scannerFault";

/** The settings of the Image Capture API that the page uses. */
interface Controls {
  torch?: boolean;
  zoom?: number;
}

/** The live picture of a camera, looked through for codes until `stop`. */
export class Camera {
  readonly #video: HTMLVideoElement;
  readonly #scanner: Scanner;
  #stream: MediaStream | null = null;
  #isStopped = false;
  #controls: Controls = {};
  #rest: Promise<void> = Promise.resolve();

  constructor(video: HTMLVideoElement, scanner: Scanner) {
    this.#video = video;
    this.#scanner = scanner;
  }

  /** Starts the camera; answers what is in the way, or null. */
  async start(): Promise<CameraFault | null> {
    try {
      this.#stream = await navigator.mediaDevices.getUserMedia({ audio: false, video: WANTED });
      // The page may have gone on while the person was asked for permission.
      if (this.#isStopped) this.stop();
      this.#video.srcObject = this.#stream;
      await this.#video.play();
      return null;
    } catch (cause) {
      return faultOf(cause);
    }
  }

  /** Looks at one frame after another until `take` accepts what is in one. */
  async look(take: (codes: string[]) => Promise<boolean>): Promise<CameraFault | null> {
    while (!this.#isStopped) {
      await nextFrame(this.#video);
      await this.#rest;
      if (this.#video.readyState < HTMLMediaElement.HAVE_CURRENT_DATA) continue;
      try {
        const codes = await this.#scanner.read(await createImageBitmap(this.#video), false);
        if (codes.length > 0 && !this.#isStopped && (await take(codes))) this.stop();
      } catch (cause) {
        if (!(cause instanceof Superseded)) return this.#isStopped ? null : "scannerFault";
      }
    }
    return null;
  }

  /** Looks at no frame until `work` is done: the scanner looks at one picture at a time. */
  rest(work: Promise<void>): void {
    this.#rest = work.catch(() => undefined);
  }

  /** Whether this camera has a light. */
  hasLight(): boolean {
    const [track] = this.#stream?.getVideoTracks() ?? [];
    return "torch" in (track?.getCapabilities?.() ?? {});
  }

  async light(isOn: boolean): Promise<void> {
    await this.#apply({ torch: isOn });
  }

  hasZoom(): boolean {
    return this.#zoomRange() !== undefined;
  }

  /** Doubles the magnification, or resets it. Returns false if the camera refuses. */
  async zoom(isZoomed: boolean): Promise<boolean> {
    const range = this.#zoomRange();
    if (!range) return false;
    // Phones count from 1, or from less with a wide-angle lens. Many webcams count from 100.
    const normal = Math.max(1, range.min);
    return this.#apply({ zoom: Math.min(range.max, isZoomed ? 2 * normal : normal) });
  }

  #zoomRange(): { min: number; max: number } | undefined {
    const [track] = this.#stream?.getVideoTracks() ?? [];
    const { zoom } = (track?.getCapabilities?.() ?? {}) as { zoom?: { min: number; max: number } };
    return zoom && zoom.max > Math.max(1, zoom.min) ? zoom : undefined;
  }

  /** Sends all controls together, because new constraints replace the earlier ones. */
  async #apply(change: Controls): Promise<boolean> {
    const [track] = this.#stream?.getVideoTracks() ?? [];
    const controls = { ...this.#controls, ...change };
    try {
      await track?.applyConstraints({ advanced: [controls as MediaTrackConstraintSet] });
      this.#controls = controls;
      return true;
    } catch {
      return false;
    }
  }

  stop(): void {
    this.#isStopped = true;
    for (const track of this.#stream?.getTracks() ?? []) track.stop();
    this.#video.srcObject = null;
  }
}

const WANTED: MediaTrackConstraints = { facingMode: "environment", width: { ideal: 1_280 }, height: { ideal: 720 } };

/** Ten looks a second are enough, and leave the battery alone. */
function nextFrame(video: HTMLVideoElement): Promise<void> {
  return new Promise((resolve) => setTimeout(() => {
    // Firefox tells of new frames since version 132.
    if (video.paused || !("requestVideoFrameCallback" in HTMLVideoElement.prototype)) return resolve();
    video.requestVideoFrameCallback(() => resolve());
    // A camera that stalls must not keep `stop` from being seen.
    setTimeout(resolve, 1_000);
  }, 100));
}

function faultOf(cause: unknown): CameraFault {
  const name = cause instanceof DOMException ? cause.name : "";
  if (name === "NotAllowedError" || name === "SecurityError") return "cameraRefused";
  // A browser inside another app has no `mediaDevices` at all.
  return name === "NotFoundError" || cause instanceof TypeError ? "cameraNone" : "cameraFault";
}
