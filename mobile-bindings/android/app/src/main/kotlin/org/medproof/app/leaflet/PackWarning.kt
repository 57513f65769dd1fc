package org.medproof.app.leaflet

import org.medproof.LookupPolicy
import org.medproof.app.App
import org.medproof.app.KeptPack
import org.medproof.app.Pack
import org.medproof.app.Words
import org.medproof.app.answer.CheckResult
import org.medproof.app.answer.Summary
import org.medproof.app.answer.checkPack
import org.medproof.app.answer.summarize

/** The verdict that must appear above a pack's leaflet. `latest` is the answer from which the leaflet was opened, if any. */
internal class PackWarning(private val pack: Pack, private val packId: String, private var latest: CheckResult?) {
    /** The last result with a verdict. A failed check must not hide a known recall. */
    private var known = latest
    private var isChecking = false

    /** True if the last check could have missed a recall. */
    val isUnchecked: Boolean get() = latest?.isProvedOnline == false

    /** Checks the pack unless the answer is recent. Asks only for a bucket, so that nodes do not learn the batch. */
    fun check(app: App, onDone: () -> Unit) {
        if (isChecking || latest?.time?.isStale == false) return
        isChecking = true
        val kept = app.cabinet.find(packId)
        app.medproof(pack.network).ask({ checkPack(pack, kept, LookupPolicy.BUCKET_ONLY) }) { outcome ->
            val result = outcome.getOrElse { CheckResult.notStarted() }
            isChecking = false
            latest = result
            if (known == null || result.isProvedOnline) known = result
            result.keptAnswer?.let { answer -> app.cabinet.change(packId) { it.renewed(answer, System.currentTimeMillis()) } }
            onDone()
        }
    }

    /** Returns the verdict if it forbids or warns against using the pack. */
    fun summary(words: Words, app: App): Summary? {
        val facts = (known ?: CheckResult.notStarted()).facts(pack, app.cabinet.isDenied(packId))
        val summary = summarize(words, facts, System.currentTimeMillis())
        if (summary.tone == "bad") return summary
        val stored = app.cabinet.find(packId)?.takeIf { it.isBad }?.let { storedSummary(words, it) }
        return stored ?: summary.takeIf { it.tone == "warn" && facts.verdict?.axes?.level != "product" }
    }

    private fun storedSummary(words: Words, kept: KeptPack): Summary {
        val causes = kept.reasons.map(words::say).filter { it.severity == "bad" }.map { it.title }
        return Summary("bad", words.say("overall.do-not-use.holder").title, causes + words["pharmacistTitle"])
    }

    private val CheckResult.isProvedOnline: Boolean
        get() = answers[pack.keptPurpose]?.run { node != null && verdict.overall != "cannot-tell" } == true
}
