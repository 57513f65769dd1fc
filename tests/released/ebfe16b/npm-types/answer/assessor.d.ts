import type { Catalogue } from "../explain.js";
import type { Answer } from "../flow/answer.js";
import type { Assessment, AssessorOptions, CheckedMany, CheckOptions, Choice, ChoiceKind, GivenReplies, Overview, Rechecked, RequestOptions, SavedVerdict, Stored } from "./types.js";
/**
 * A connection to one register. Get it from `MedProof.connect`.
 *
 * An unreadable code, a lying node and a network failure are answers with the tone `cannot-tell`. Calls throw a
 * `VerifyError` only for wrong arguments. Calls that overlap share one header check.
 */
export declare class Assessor {
    constructor(options: AssessorOptions);
    /** Checks a scanned or typed code. */
    check(scan: string, options?: CheckOptions): Promise<Assessment>;
    /** Applies one of the answer's `question.choices` or `alternatives`. Asks the nodes again if the check is old. */
    reply(answer: Assessment, choice: Choice | ChoiceKind, options?: RequestOptions): Promise<Assessment>;
    /** Checks up to 10,000 codes with one proof. Nodes learn which packs they are. */
    checkMany(scans: readonly string[], options?: GivenReplies & RequestOptions): Promise<CheckedMany>;
    /** Checks saved medicines for recalls without naming a pack to a node. Store the new answers in place of the old. */
    recheck(saved: readonly Stored[], options?: RequestOptions): Promise<Rechecked>;
    /** Decides a stored answer again at the current time, without any request. An expired green turns grey. */
    assess(stored: Stored): Assessment;
    /** Decides several stored answers again, and sums them up. */
    assessMany(stored: readonly Stored[]): Overview;
    /** Converts a saved verdict to `facts`. Its warnings stay, and a good verdict is green again after the next check. */
    importSaved(saved: SavedVerdict): string;
    /** Returns the proof, verdict and requests behind an answer, or null for a copy or a stored answer. */
    evidence(answer: Assessment): Answer | null;
    /** Returns the same connection with other texts. */
    withLanguage(language: string, messages: Catalogue): Assessor;
}
