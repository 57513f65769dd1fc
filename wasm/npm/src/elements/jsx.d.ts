// The elements in TSX, for React 19 and later: `import type {} from "@medproof/verify/elements/jsx"`.

import type { DetailedHTMLProps, HTMLAttributes } from "react";
import type { Assessment } from "../answer/index.js";
import type { MedproofAnswer } from "./answer.js";
import type { Scanned } from "./base.js";
import type { MedproofLeaflet } from "./leaflet.js";
import type { MedproofSaved } from "./saved.js";
import type { MedproofScanner } from "./scanner.js";

type Props<T, Inputs extends keyof T> = DetailedHTMLProps<HTMLAttributes<T>, T> & Partial<Pick<T, Inputs>>;
type On<Name extends string, Detail> = Partial<Record<`on${Name}`, (event: CustomEvent<Detail>) => void>>;
type WidgetAttribute =
  "code" | "product" | "nodes" | "anchor" | "purpose" | "seller" | "look" | "official-lookup" | "unknown";

declare module "react" {
  namespace JSX {
    interface IntrinsicElements {
      "medproof-scanner": Props<MedproofScanner, "medproof"> & On<"scan", Scanned>;
      "medproof-answer": Props<MedproofAnswer, "medproof" | "scan" | "typed" | "purpose" | "saved"> &
        On<"answer", Assessment>;
      "medproof-leaflet": Props<MedproofLeaflet, "medproof" | "scan" | "purpose" | "saved">;
      "medproof-saved": Props<MedproofSaved, "saved"> & On<"scan", Scanned>;
      "medproof-verify": Props<HTMLElement, never> &
        Partial<Record<WidgetAttribute, string>> &
        On<"medproof-answer", Assessment | null>;
    }
  }
}
