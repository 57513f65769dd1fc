// Puts a line into words and a colour.

import { type Catalogue, type Sentence, sentence } from "@medproof/verify/explain";
import { printable } from "@medproof/verify/ui/printable.js";
import { hospitalWarnings, isRecallCause } from "../../../shared/answer/hospital_warnings.js";
import { useCatalogue } from "../../api/catalogue.js";
import { Refusal } from "../../api/client.js";
import { medicineName } from "../../api/queries.js";
import type { Tone } from "../../components/display.js";
import { describeError } from "../../components/error_alert.js";
import { quantityText } from "../../components/quantity.js";
import { type Language, useLanguage } from "../../i18n/language.js";
import { type Translate, translate, translator } from "../../i18n/messages.js";
import { patientName } from "../patients/api.js";
import { type Check, type Dispensing, outstanding } from "./api.js";
import { objections } from "./decide.js";
import { type Cause, dispensingOf, hasWarning, isCountedBox, type Line, lotOf } from "./lines.js";
import { ADVICE, MESSAGES, NEXT_STEPS, REFUSALS, WARNINGS } from "./messages.js";

/** A line's outcome: `label` for the table, `title` and `detail` for the banner. */
export interface Wording {
  tone: Tone;
  label: string;
  title: string;
  detail: string;
}

/** Describes lines in the user's language. */
export class LineWords {
  readonly #t: Translate<keyof typeof MESSAGES>;
  readonly #language: Language;
  readonly #catalogue: Catalogue | undefined;

  constructor(language: Language, catalogue: Catalogue | undefined) {
    [this.#t, this.#language, this.#catalogue] = [translator(MESSAGES, language), language, catalogue];
  }

  /** Returns the medicine's name, or the code if the node knows none. */
  medicine({ medicine, code }: Line): string {
    if (medicine) return medicineName(medicine, this.#language);
    return (
      code &&
      this.#t("unknownCode", {
        code: printable(
          code
            .replace(/^\]\w\w/, "")
            .replaceAll("\u001d", " ")
            .slice(0, MAX_CODE_LENGTH),
        ),
      })
    );
  }

  /** Returns the medicine, batch and quantity. */
  summary(line: Line): string {
    const lot = lotOf(line);
    return [this.medicine(line), lot && this.#t("batchOf", { lot: printable(lot) }), this.quantity(line)]
      .filter(Boolean)
      .join(" · ");
  }

  /** Returns the quantity that was dispensed, or an empty string. */
  quantity(line: Line): string {
    const dispensing = dispensingOf(line);
    if (!dispensing) return "";
    const { value, per_pack: size } = dispensing.quantity;
    const quantity = quantityText(dispensing.quantity, this.#language);
    const before = isCountedBox(line) ? size : line.check?.axes.quantity_left;
    if (dispensing.counted || !before || value === (size ?? 1)) return quantity;
    return this.#t("partOf", { quantity, left: before - value });
  }

  /** Returns the node's reasons against a pack. */
  objections(check: Check): string[] {
    const catalogue = this.#catalogue;
    const sentences = catalogue ? objections(check).map((reason) => sentence(catalogue, reason)) : [];
    const weight = ({ code, severity }: Sentence): number => Number(severity === "bad" && !isRecallCause(code));
    return sentences.toSorted((a, b) => weight(b) - weight(a)).map(({ title }) => title);
  }

  /** Returns the hospitals' warnings about a batch or medicine. */
  hospitalWarnings({ reasons }: Check): string[] {
    const catalogue = this.#catalogue;
    return hospitalWarnings(reasons).map((reason) => (catalogue ? sentence(catalogue, reason).title : reason));
  }

  /** Describes the outcome. Only a dispensing that is on the ledger or in the stock journal is green. */
  outcome({ outcome, round, isReturned = false }: Line): Wording {
    const t = this.#t;
    const name = round ? patientName(round.patient) : "";
    switch (outcome.state) {
      case "checking":
        return { tone: "neutral", label: t("stateChecking"), title: t("stateChecking"), detail: "" };
      case "question":
        return { tone: "warning", label: t("stateQuestion"), title: t("stateQuestion"), detail: t("notYet") };
      case "unknown":
        return {
          tone: "error",
          label: t("stateUnknown"),
          title: t("unknownTitle", { name }),
          detail: t("unknownDetail"),
        };
      case "queued":
        return {
          tone: "warning",
          label: t("stateQueued"),
          title: t("queuedTo", { name }),
          detail: [...warningsOf(outcome.dispensing, this.#language), t("queuedDetail")].join(" "),
        };
      case "rejected":
        return {
          tone: "error",
          label: t("stateRejected"),
          title: t("rejectedTitle", { name }),
          detail: t("rejectedDetail"),
        };
      case "dispensed":
        return this.#dispensed(outcome.dispensing, name, isReturned);
      case "refused":
        return { tone: "error", ...this.#refused(outcome.cause) };
    }
  }

  #dispensed(dispensing: Dispensing, name: string, isReturned: boolean): Wording {
    const t = this.#t;
    if (isReturned) {
      const quantity = quantityText(dispensing.returned_quantity, this.#language);
      return {
        tone: "neutral",
        label: t("stateReturned", { quantity }),
        title: t("returnedBy", { name, quantity }),
        detail: t("returnedDetail"),
      };
    }
    if (outstanding(dispensing) === 0)
      return { tone: "neutral", label: t("stateUndone"), title: t("undoneFor", { name }), detail: "" };
    const isVaccination = dispensing.record_type === "Immunization";
    const detail = warningsOf(dispensing, this.#language).join(" ");
    return {
      tone: hasWarning(dispensing) ? "warning" : "success",
      label: [t(isVaccination ? "stateVaccinated" : "stateDispensed"), detail].filter(Boolean).join(" · "),
      title: t(isVaccination ? "vaccinatedTo" : "dispensedTo", { name }),
      detail: [dispensing.prescription_check?.result === "matches" && t("matches"), detail].filter(Boolean).join(" "),
    };
  }

  #refused(cause: Cause): Omit<Wording, "tone"> {
    const t = this.#t;
    if ("verdict" in cause) {
      const [reason = t("blocked"), ...others] = this.objections(cause.verdict);
      const next =
        adviceFor(objections(cause.verdict), this.#language) ??
        (this.#catalogue && sentence(this.#catalogue, `overall.${cause.verdict.overall}.dispenser`).next);
      return {
        label: t("notDispensedBecause", { reason }),
        title: t("doNotDispense", { reason }),
        detail: [...others, next].filter(Boolean).join(" · "),
      };
    }
    if ("error" in cause) {
      const { title: reason, detail } = describeError(cause.error, this.#language);
      const title = t("notDispensedBecause", { reason });
      return {
        label: title,
        title,
        detail: cause.error instanceof Refusal && cause.error.isFinal ? detail : t("scanAgain"),
      };
    }
    const reason = translate(REFUSALS[cause.refusal], this.#language);
    const title = cause.refusal.startsWith("patient") ? reason : t("notDispensedBecause", { reason });
    return { label: title, title, detail: translate(NEXT_STEPS[cause.refusal], this.#language) };
  }
}

/** Puts the node's warnings about a dispensing into words. */
export function warningsOf({ warnings = [], counted }: Dispensing, language: Language): string[] {
  const texts = warnings.map((warning) => WARNINGS[warning] ?? MESSAGES.otherWarning);
  if (counted?.shortfall) texts.push(MESSAGES.shortfall);
  return texts.map((text) => translate(text, language));
}

/** Returns the next step for a recalled, expired, held or unknown pack. Returns nothing if a reason suggests a scanning error or a forgery. */
export function adviceFor(reasons: readonly string[], language: Language): string | undefined {
  if (
    reasons.some((reason) =>
      /^(agreement\.(?!expiry-differs)|identifier\.absent|state\.(dispensed|stolen|destroyed|exported)|node\.stock\.suspect)/.test(
        reason,
      ),
    )
  )
    return undefined;
  const found = ADVICE_BY_REASON.find(([pattern]) => reasons.some((reason) => pattern.test(reason)));
  return found && translate(found[1], language);
}

/** Returns the words for lines in the user's language. */
export const useLineWords = (): LineWords => new LineWords(useLanguage(), useCatalogue());

const ADVICE_BY_REASON = [
  [/^(state\.(recalled|withdrawn)-|node\.notice\.recalled)/, ADVICE.recalled],
  [/^expiry\./, ADVICE.expired],
  [/^(state\.(quarantined|locked)-|node\.stock\.(held|similar-))/, ADVICE.held],
  [/^identifier\.unknown-product/, ADVICE.unlinked],
] as const;
const MAX_CODE_LENGTH = 40;
