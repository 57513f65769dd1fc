/** One way to look at a photo: a part of it, how large and how far turned it is drawn, and what is done to its contrast. */
export interface Look {
  left: number;
  top: number;
  width: number;
  height: number;
  scale: number;
  /** In degrees. */
  turn: number;
  contrast: readonly Contrast[];
}

/** One change of contrast. */
export interface Contrast {
  /** How many pixels around each one count as its surroundings. */
  reach: number;
  /** How many times the difference to the surroundings is added. -1 leaves only the surroundings. */
  strength: number;
}

/** The photo as a whole. One of 48 million pixels would fill a phone's memory, and a code that is large in it is found all the same. */
export const firstLook = (width: number, height: number): Look => whole(width, height, LONGEST_SIDE, 1);

/** What is tried when the first look found nothing: first what helps most often for its time. */
export function* closerLooks(width: number, height: number): Generator<Look> {
  // A small code in a large photo is lost when the whole is made smaller.
  if (Math.max(width, height) > LONGEST_SIDE) yield* pieces(width, height, 1_600, PLAIN);
  yield { ...whole(width, height, LONGEST_SIDE, 1), ...SMOOTH };
  yield { ...whole(width, height, LONGEST_SIDE, 2), ...SHARP };
  // The scanner finds squares at any angle, bars only when a level or upright line crosses them all.
  for (const turn of [45, 30, 60, 15, 75]) yield { ...whole(width, height, 1_600, 1), turn };
  if (Math.max(width, height) > LONGEST_SIDE / 2)
    yield* pieces(width, height, LONGEST_SIDE / 2, { scale: 2, ...SHARP });
}

const whole = (width: number, height: number, longest: number, largest: number): Look => ({
  left: 0,
  top: 0,
  width,
  height,
  ...PLAIN,
  scale: Math.min(largest, longest / Math.max(width, height)),
});

/** Squares that overlap by a third, so that one of them has all of a small code. What is in the middle comes first. */
function pieces(width: number, height: number, side: number, how: Partial<Look>): Look[] {
  const starts = (length: number) => {
    const count = Math.max(1, Math.ceil((length - side) / ((side * 2) / 3)) + 1);
    return Array.from({ length: count }, (_, at) =>
      count === 1 ? 0 : Math.round(((length - side) * at) / (count - 1)),
    );
  };
  const away = ({ left, top }: Look) => Math.hypot(left + side / 2 - width / 2, top + side / 2 - height / 2);
  return starts(height)
    .flatMap((top) =>
      starts(width).map((left) => ({
        ...PLAIN,
        left,
        top,
        width: Math.min(side, width),
        height: Math.min(side, height),
        ...how,
      })),
    )
    .sort((one, other) => away(one) - away(other));
}

const PLAIN = { scale: 1, turn: 0, contrast: [] };
/** For a blurred print, and for one in little light. */
const SHARP = { contrast: [{ reach: 6, strength: 5 }] };
/** For the grain of a photo in the dark. */
const SMOOTH = {
  contrast: [
    { reach: 1, strength: -1 },
    { reach: 1, strength: -1 },
  ],
};

/** In pixels: no look has more in either direction, unless it is turned. */
const LONGEST_SIDE = 2_400;
