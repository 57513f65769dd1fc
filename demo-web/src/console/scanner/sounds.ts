/** The outcome of a scan. Each has its own sound, for staff who are looking at the pack and not at the screen. */
export type Sound = "success" | "warning" | "refusal";

const TONES: Record<Sound, { hertz: number[]; seconds: number; type: OscillatorType }> = {
  success: { hertz: [1320], seconds: 0.09, type: "sine" },
  warning: { hertz: [660, 660], seconds: 0.12, type: "triangle" },
  refusal: { hertz: [330, 220, 165], seconds: 0.2, type: "square" },
};

let context: AudioContext | undefined;

/** Plays a sound, if the device can. */
export function playSound(sound: Sound): void {
  if (typeof AudioContext === "undefined") return;
  context ??= new AudioContext();
  const { hertz, seconds, type } = TONES[sound];
  const gain = new GainNode(context, { gain: 0.2 });
  gain.connect(context.destination);
  for (const [index, frequency] of hertz.entries()) {
    const oscillator = new OscillatorNode(context, { frequency, type });
    const start = context.currentTime + index * (seconds + 0.04);
    oscillator.connect(gain);
    oscillator.start(start);
    oscillator.stop(start + seconds);
  }
}
