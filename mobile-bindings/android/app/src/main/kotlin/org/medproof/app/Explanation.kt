package org.medproof.app

import org.medproof.Message
import org.medproof.Purpose
import org.medproof.Reading
import org.medproof.Verdict

/** A verdict in the catalogue's words. The reasons that decided it come first. */
class Explanation(val overall: Message, val reasons: List<Message>)

/** Looks up the catalogue's words for a verdict. */
fun explain(words: Words, verdict: Verdict, reading: Reading?, purpose: Purpose): Explanation {
    val values = values(words, verdict, reading)
    val code = if (isProductOnly(verdict)) "overall.product-only" else "overall.${verdict.overall}.${purpose.label}"
    val overall = words.say(code, values)
    // "No recall or block was found" must not appear beside a reported recall.
    val reasons = verdict.reasons.filter { it != "state.active" || RECALL_REPORTED !in verdict.reasons }
    return Explanation(overall, reasons.map { words.say(it, values) }.sortedByDescending { it.severity == overall.severity })
}

/** The purpose's name in labels and message codes. */
val Purpose.label: String get() = name.lowercase()

/** Returns true if the code names a product that is in order, which is no warning about a pack. */
private fun isProductOnly(verdict: Verdict): Boolean = verdict.axes.run {
    val isInOrder = identifier == "registered" && states.effective == "active" && RECORDED !in verdict.reasons
    verdict.overall == "warn" && level == "product" && isInOrder
}

private fun values(words: Words, verdict: Verdict, reading: Reading?): Map<String, String> = verdict.axes.run {
    listOfNotNull(
        ageMs?.let { "age" to words.messages.age(it) },
        height?.let { "height" to it.toString() },
        timeMs?.let { "time" to words.moment(it.toLong()) },
        problem?.expected?.let { "expected" to it.toString() },
        problem?.found?.let { "found" to it.toString() },
        sinceDay?.let { "day" to words.day(it) },
        expiryDay?.let { "expiry_ledger" to words.day(it) },
        reading?.expiryDay?.let { "expiry_pack" to words.day(it) },
        lotLedger?.let { "lot_ledger" to it },
        reading?.lot?.let { "lot_pack" to it },
    ).toMap()
}

/** The reason that names a hospital, not the manufacturer, as the source. Every answer that has it must show it. */
const val RECORDED = "issuer.recorded-by-hospital"

/** The reason that a hospital has reported a recall of the batch. It is a warning, and the headline of any answer that is not red. */
const val RECALL_REPORTED = "state.recall-reported"

const val DAY_MS = 86_400_000L
