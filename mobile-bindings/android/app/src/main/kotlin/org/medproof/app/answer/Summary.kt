package org.medproof.app.answer

import org.medproof.Message
import org.medproof.Purpose
import org.medproof.Verdict
import org.medproof.app.DAY_MS
import org.medproof.app.Explanation
import org.medproof.app.RECALL_REPORTED
import org.medproof.app.RECORDED
import org.medproof.app.Words
import org.medproof.app.explain
import org.medproof.app.label

/** The verdict panel and the next step. `tone` is a severity; it is `note` while a deciding question is open. */
data class Summary(val tone: String, val headline: String, val lines: List<String> = emptyList(), val next: NextStep? = null)

/** The advice below the panel. */
data class NextStep(val title: String, val text: String)

/** Decides what the first screen of an answer says, by the rules of the patient page's `answer/summary.ts`. */
fun summarize(words: Words, facts: Facts, nowMs: Long): Summary = Summarizer(words, facts).run {
    withDenial(withPrintedExpiry(ofVerdict(), nowMs))
}

private class Summarizer(private val words: Words, private val facts: Facts) {
    private val purpose = facts.purpose ?: Purpose.HOLDER

    fun ofVerdict(): Summary {
        val verdict = facts.verdict ?: return ofFailure(facts.failure.label)
        val explained = facts.explained ?: verdict
        val explanation = explain(words, explained, facts.reading, purpose)
        val unconfirmedDay = facts.dispensedDay?.takeIf { it != facts.confirmedDay }
        return when {
            facts.isUndecided -> undecided(explained, explanation.reasons)
            unconfirmedDay != null -> Summary("note", givenOut(unconfirmedDay.toUInt()), warnings(explanation.reasons))
            verdict.overall == "do-not-use" -> doNotUse(explanation)
            verdict.overall == "ok" -> good(verdict, explanation)
            else -> inconclusive(verdict, explanation)
        }
    }

    /** Turns `summary` red if the expiry date in the code has passed. That needs neither a registration nor a connection. */
    fun withPrintedExpiry(summary: Summary, nowMs: Long): Summary {
        val expiry = facts.reading?.expiryDay
        if (summary.tone == "bad" || expiry == null || expiry.toLong() >= nowMs / DAY_MS) return summary
        val lines = listOf(words["expired", "day" to words.day(expiry)], words["expiredDetail"], summary.headline)
        return Summary("bad", stop(words["causeExpired"]), lines, seePharmacist())
    }

    fun withDenial(summary: Summary): Summary = when {
        !facts.isDenied -> summary
        summary.tone == "bad" -> summary.copy(lines = summary.lines + words["causeCopied"])
        else -> Summary("bad", stop(words["causeCopied"]), listOf(words["notYoursDetail"]), next(words["notYoursNext"]))
    }

    private fun ofFailure(label: String) = Summary(
        "cannot-tell",
        words[label],
        listOf(words["${label}Detail"]),
        next(words["${label}Next"]),
    )

    /** Summarizes what holds for a holder and a buyer alike. */
    private fun undecided(buyer: Verdict, reasons: List<Message>): Summary {
        val reported = reasons.find { it.code == RECALL_REPORTED }
        if (reported != null) return Summary("note", reported.title, present(reported.detail) + warnings(reasons, reported))
        if (buyer.overall == "ok") return Summary("note", words["noRecall"], listOf(words["notDispensed"]) + warnings(reasons))
        val day = buyer.axes.sinceDay?.takeIf { buyer.axes.states.effective == "dispensed" }
        if (day != null) return Summary("note", givenOut(day), warnings(reasons))
        val cause = reasons.find { it.code !in BACKGROUND }
        return Summary("note", cause?.title ?: words["answerTitle"], warnings(reasons, cause))
    }

    private fun good(verdict: Verdict, explanation: Explanation): Summary {
        val inDate = listOfNotNull(verdict.axes.expiryDay?.let { words["inDate", "day" to words.day(it)] })
        // Green needs a node's answer: the pack may have been recalled since the proof was saved.
        val tone = if (facts.isCurrent) "ok" else "cannot-tell"
        val isRecorded = RECORDED in verdict.reasons
        val headline = if (isRecorded) words["noRecallRecorded"] else words["noRecall"]
        val caveat = if (isRecorded) listOf(words["manufacturerAbsent"]) else emptyList<String>()
        return Summary(tone, headline, caveat + inDate + warnings(explanation.reasons), next(explanation.overall.next))
    }

    private fun doNotUse(explanation: Explanation): Summary {
        val reasons = explanation.reasons
        val next = if (purpose == Purpose.HOLDER) seePharmacist() else next(explanation.overall.next)
        val (reason, name) = mainCause(reasons) ?: return Summary("bad", explanation.overall.title, warnings(reasons), next)
        val detail = when {
            reason.code == "identifier.absent-pack" -> words["notRegisteredDetail"]
            DISPENSED.containsMatchIn(reason.code) -> words["dispensedDetail"]
            else -> reason.detail
        }
        return Summary("bad", stop(name), present(detail) + warnings(reasons, reason), next)
    }

    private fun inconclusive(verdict: Verdict, explanation: Explanation): Summary {
        val (overall, reasons) = explanation.overall to explanation.reasons
        val reported = reasons.find { it.code == RECALL_REPORTED && verdict.overall != "cannot-tell" }
        val cause = reported ?: reasons.find { it.severity == overall.severity } ?: reasons.find { it.code !in BACKGROUND }
        if (cause == null || cause.code == "identifier.unknown-product" || overall.code == "overall.product-only") {
            return Summary(overall.severity, overall.title, present(overall.detail), next(overall.next))
        }
        val detail = when {
            verdict.overall != "cannot-tell" -> cause.detail

            // The titles of failed proofs already begin with "Could not be checked".
            verdict.axes.trust == "invalid" -> words["saysNothing"]

            else -> words["noAnswerDetail"]
        }
        val advice = if (cause.severity == "note") overall.next else cause.next.ifEmpty { overall.next }
        return Summary(overall.severity, cause.title, present(detail) + warnings(reasons, cause), next(advice))
    }

    /** Returns the reason that best explains a `do-not-use`, and its short name. */
    private fun mainCause(reasons: List<Message>): Pair<Message, String>? =
        CAUSES.firstNotNullOfOrNull { (prefix, label) -> reasons.find { it.code.startsWith(prefix) }?.let { it to words[label] } }
            ?: reasons.find { it.severity == "bad" && !it.code.startsWith("recall.reason.") }?.let { it to it.title }
            ?: reasons.find { DISPENSED.containsMatchIn(it.code) }?.let { it to words["causeDispensed"] }

    /** Returns the titles of the reasons that must not be hidden in the details. */
    private fun warnings(reasons: List<Message>, shown: Message? = null): List<String> =
        reasons.filter { it != shown && it.severity != "note" && it.severity != "ok" }.map { it.title }

    private fun stop(cause: String) = words["${purpose.label}Stop", "cause" to cause]

    private fun givenOut(day: UInt) = words["givenOut", "day" to words.day(day)]

    private fun next(text: String) = if (text.isEmpty()) null else NextStep(words["next"], text)

    private fun seePharmacist() = NextStep(words["pharmacistTitle"], words["pharmacistNext"])

    private fun present(line: String) = listOf(line).filter(String::isNotEmpty)
}

/** Reasons that never decide a verdict. */
private val BACKGROUND = setOf("freshness.carried", "trust.older-header", "state.active", "identifier.read-as")

private val DISPENSED = Regex("^state\\.(partly-)?dispensed")

/** Prefixes of the reasons that have a short name, the most urgent first. */
private val CAUSES = listOf(
    "state.recalled" to "causeRecalled",
    "state.withdrawn" to "causeWithdrawn",
    "state.stolen" to "causeStolen",
    "identifier.absent" to "causeNotRegistered",
    "expiry." to "causeExpired",
    "state.retired-pack" to "causeExpired",
    "agreement.lot-mismatch" to "causeLotMismatch",
    "agreement.expiry-mismatch" to "causeExpiryMismatch",
    "state.quarantined" to "causeQuarantined",
    "state.locked" to "causeLocked",
)
