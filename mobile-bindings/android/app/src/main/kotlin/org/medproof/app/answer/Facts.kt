package org.medproof.app.answer

import org.medproof.Outcome
import org.medproof.Purpose
import org.medproof.Reading
import org.medproof.Verdict
import org.medproof.app.RECORDED
import org.medproof.parseScan

/** Everything that decides the answer about one pack: the verdicts, and the user's replies. */
data class Facts(
    /** One proof judged for each purpose. Empty if the check failed. */
    val verdicts: Map<Purpose, Verdict>,
    val reading: Reading?,
    /** True if a node sent the proof, false for a saved one. */
    val isCurrent: Boolean,
    val failure: Failed = Failed.NO_ANSWER,
    /** Null until the user chooses one. */
    val purpose: Purpose? = null,
    /** The dispensing day that the user has confirmed. */
    val confirmedDay: Long? = null,
    /** True if the user did not get the pack on its dispensing day. */
    val isDenied: Boolean = false,
) {
    val verdict: Verdict? get() = verdicts[purpose ?: Purpose.HOLDER]

    /** The verdict whose reasons are shown. Before a choice it is a buyer's, because a holder's reasons include "not given to you". */
    val explained: Verdict? get() = verdicts[purpose ?: Purpose.BUYER]

    /** True if the verdict depends on a purpose that the user has not chosen yet. */
    val isUndecided: Boolean get() = purpose == null && differs(PATIENT_PURPOSES)

    val dispensedDay: Long? get() = verdict?.let { dispensedDayOf(it, purpose ?: Purpose.HOLDER) }

    /** Returns true if the verdict is not the same for all of `purposes`. */
    fun differs(purposes: List<Purpose>): Boolean = purposes.map { verdicts[it]?.let(::outcomeOf) }.distinct().size > 1
}

/** A recorded pack that was not dispensed is `warn` for a buyer and a holder alike, but only the holder must be told not to take it. */
private fun outcomeOf(verdict: Verdict): String {
    val isNotDispensed = verdict.overall == "warn" && RECORDED in verdict.reasons && "state.not-dispensed" in verdict.reasons
    return if (isNotDispensed) "not-dispensed" else verdict.overall
}

val PATIENT_PURPOSES: List<Purpose> = listOf(Purpose.HOLDER, Purpose.BUYER)

/** Returns what a scan says literally, or null if it is unreadable or ambiguous. */
fun literalReading(scan: String): Reading? = parseScan(scan, false).takeIf { it.result == "read" }?.readings?.firstOrNull()

/** Returns the day on which a holder must have got the pack for a good verdict to hold. A copied code fails only this check. */
fun dispensedDayOf(verdict: Verdict, purpose: Purpose): Long? =
    verdict.axes.sinceDay?.takeIf { purpose == Purpose.HOLDER && verdict.overall == "ok" }?.toLong()

/** Returns true if a typing mistake would explain the verdict. A recall, expiry or block of a pack that was found is never one. */
fun mayBeTypo(verdict: Verdict): Boolean = verdict.axes.identifier in setOf("absent", "unknown-product") ||
    (verdict.reasons.any { it.startsWith("agreement.") } && verdict.reasons.none(BAD_IN_ANY_CASE::containsMatchIn))

private val BAD_IN_ANY_CASE =
    Regex("^(expiry\\.|issuer\\.key-compromised|state\\.(?!active|not-dispensed|in-transit|dispensed|partly-dispensed|dissolved))")

/** The reason why a check gave no verdict. */
enum class Failed(val label: String) {
    NO_ANSWER("noAnswer"),
    SLOW("slowAnswer"),
    REFUSED("refusedAnswer"),
    NO_START("app.noStart"),
    ;

    companion object {
        /** Returns the most telling of an outcome's failures. */
        fun of(outcome: Outcome): Failed = when {
            outcome.failures.any { !it.reason.startsWith("network:") } -> REFUSED
            outcome.failures.any { Regex("time|slow", RegexOption.IGNORE_CASE).containsMatchIn(it.reason) } -> SLOW
            else -> NO_ANSWER
        }
    }
}
