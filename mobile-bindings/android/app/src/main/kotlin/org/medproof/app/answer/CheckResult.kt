package org.medproof.app.answer

import android.os.SystemClock
import org.medproof.LookupPolicy
import org.medproof.Outcome
import org.medproof.Purpose
import org.medproof.app.KeptPack
import org.medproof.app.Medproof
import org.medproof.app.Pack

/** The time at which a check ended. */
class CheckTime {
    val wallClockMs: Long = System.currentTimeMillis()
    private val elapsedMs = SystemClock.elapsedRealtime()

    /** True once the answer must be fetched again before it is shown anew. Android keeps a screen for days in the background. */
    val isStale: Boolean get() = SystemClock.elapsedRealtime() - elapsedMs > MAX_ANSWER_AGE_MS
}

/** One proof, judged for each purpose. `answers` is empty if the check failed. */
class CheckResult(
    val answers: Map<Purpose, Outcome.Answered>,
    val failure: Failed,
    /** The same proof, judged for the kept pack's own code: its batch and expiry date may differ from those of the scan. */
    val keptAnswer: Outcome.Answered? = null,
) {
    val time: CheckTime = CheckTime()

    /** Combines the verdicts with the user's replies about `pack`. */
    fun facts(pack: Pack, isDenied: Boolean): Facts {
        val answer = answers[pack.purpose ?: Purpose.HOLDER]
        return Facts(
            verdicts = answers.mapValues { it.value.verdict },
            reading = answer?.reading ?: literalReading(pack.scan),
            isCurrent = answer?.node != null,
            failure = failure,
            purpose = pack.purpose,
            confirmedDay = pack.confirmedDay,
            isDenied = isDenied,
        )
    }

    companion object {
        /** Returns the result of a check that could not run. */
        fun notStarted(): CheckResult = CheckResult(emptyMap(), Failed.NO_START)
    }
}

/** Checks a pack. If no node answers, only the proof of `kept` is reused: batch and expiry date always come from the scan. */
fun Medproof.checkPack(pack: Pack, kept: KeptPack?, lookup: LookupPolicy = LookupPolicy.BUCKET): CheckResult {
    val outcome = check(pack.scan, Purpose.HOLDER, pack.carried ?: kept?.proof, lookup)
    var holder = outcome as? Outcome.Answered ?: return CheckResult(emptyMap(), Failed.of(outcome))
    // An opened file may be about another pack. It must not hide what is known about this one.
    if (pack.carried != null && kept != null && holder.node == null && holder.verdict.overall == "cannot-tell") {
        holder = checkCarried(pack.scan, Purpose.HOLDER, kept.proof)
    }
    val answers = Purpose.entries.associateWith { if (it == Purpose.HOLDER) holder else rejudge(pack.scan, it, holder) }
    val samePack = kept?.takeIf { it.id == holder.reading?.let { reading -> KeptPack.id(reading, network.id) } }
    return CheckResult(answers, Failed.of(outcome), samePack?.let { rejudge(it.code, it.purpose, holder) })
}

private const val MAX_ANSWER_AGE_MS = 60_000L
