// Tells two symbols with the same text from one symbol that was read twice.

interface Point {
  x: number;
  y: number;
}

/** A symbol's text, and its corners in the picture. */
interface Located {
  text: string;
  position: Record<"topLeft" | "bottomRight", Point>;
}

/** Keeps one result for each printed symbol. The reader tries several scales, and glare can split a barcode into bands. */
export function distinctSymbols<Result extends Located>(results: Result[]): Result[] {
  return results.filter((result, index) => !results.slice(0, index).some((earlier) => isSameSymbol(earlier, result)));
}

/** Separate symbols do not overlap, so their centres are more than half a diagonal apart. */
function isSameSymbol(left: Located, right: Located): boolean {
  return (
    left.text === right.text && distance(centre(left), centre(right)) <= Math.max(diagonal(left), diagonal(right)) / 2
  );
}

const distance = (from: Point, to: Point) => Math.hypot(from.x - to.x, from.y - to.y);
const diagonal = ({ position }: Located) => distance(position.topLeft, position.bottomRight);
const centre = ({ position: { topLeft, bottomRight } }: Located): Point => ({
  x: (topLeft.x + bottomRight.x) / 2,
  y: (topLeft.y + bottomRight.y) / 2,
});
