import type { Verifier } from "@medproof/verify";
import type { Answer, Kind } from "./answer.js";
import { type Attempt, begun, exchanged, flipped } from "./attempt.js";
import { judge } from "./judge.js";
import { LIES, type Lie } from "./lies/index.js";
import { type Pack, type Register, honest } from "./register.js";

/** What somebody plays with: one pack, its honest answer, and what became of that, one change after another. */
export interface Game {
  readonly pack: Pack;
  readonly lies: Lie[];
  readonly honest: Attempt;
  readonly now: Attempt;
  flip(at: number): void;
  tell(lie: Lie): void;
  undo(): void;
  reset(): void;
}

/** Gets the honest answer about a pack. `fine` is the one about a pack that is in order: some lies take it. */
export async function play(verifier: Verifier, register: Register, pack: Pack, fine: Answer | null): Promise<Game> {
  const first = begun(await honest(verifier, register, pack));
  const kind = kindOf(verifier, first.answer);
  const changes: Attempt[] = [];
  const now = () => changes.at(-1) ?? first;
  return {
    pack,
    lies: LIES.filter(({ about, needsFine }) => about.includes(kind) && (fine || !needsFine)),
    honest: first,
    get now() {
      return now();
    },
    flip: (at) => {
      const next = flipped(now(), at);
      const isBack = next.changed.size === 0 && next.message === first.message;
      changes.push(isBack ? first : next);
    },
    tell: ({ make }) => void changes.push(exchanged(first, make(first.answer, { fine }))),
    undo: () => void changes.pop(),
    reset: () => void changes.splice(0),
  };
}

/** What there is to lie about. */
function kindOf(verifier: Verifier, answer: Answer): Kind {
  const { identifier, states } = judge(verifier, answer).axes;
  if (identifier !== "registered") return "absent";
  const worst = Math.max(...[states.pack, states.unit, states.lot, states.product].map((state) => state ?? 0));
  return worst > LAST_HARMLESS ? "recalled" : "fine";
}

/** Active, in transit, given out in part or whole: higher numbers are reasons against a pack. */
const LAST_HARMLESS = 4;
