import type { Patient } from "../shared/hospital/fhir.js";
import { type Calls, Refusal } from "../shared/hospital/node.js";
import { dispense, type Dispensing } from "./dispensings.js";
import type { Seen } from "./packs.js";

/** A pack that goes to a patient. */
export interface Errand {
  readonly seen: Seen;
  readonly patient: Patient;
  /** How many units of it, if not all. */
  readonly amount: number | undefined;
  /** The node's response, once it came. */
  dispensing?: Dispensing;
}

/** Requests without a response. The node has recorded each of them completely or not at all. */
export class Errands {
  readonly open: Errand[] = [];
  readonly #node: Calls;

  constructor(node: Calls) {
    this.#node = node;
  }

  /** Begins one, or finds the one that was begun with this pack for this patient. */
  begin(seen: Seen, patient: Patient, amount?: number): Errand {
    const begun = this.open.find((errand) => errand.seen.scan === seen.scan && errand.patient.id === patient.id);
    if (begun) return begun;
    const errand = { seen, patient, amount };
    this.open.push(errand);
    return errand;
  }

  /** Sends the request. Where this fails it can be called again: nothing happens twice. */
  async finish(errand: Errand): Promise<void> {
    const { seen: { scan }, patient, amount } = errand;
    errand.dispensing ??= await dispense(this.#node, scan, patient, amount).catch((cause: unknown) => {
      if (cause instanceof Refusal && cause.isFinal) this.drop(errand);
      throw cause;
    });
    this.drop(errand);
  }

  /** Forgets one that came to nothing. */
  drop(errand: Errand): void {
    const place = this.open.indexOf(errand);
    if (place >= 0) this.open.splice(place, 1);
  }
}
