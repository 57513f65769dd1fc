package org.medproof.app.answer

import org.medproof.Assessment
import org.medproof.Finding
import org.medproof.MedProofException
import org.medproof.ScannedItem
import org.medproof.Tone
import org.medproof.Verdict
import org.medproof.app.Icon
import org.medproof.app.Page
import org.medproof.app.explain
import org.medproof.app.isShopCode
import org.medproof.app.shown
import org.medproof.errorAdvice
import java.time.Instant

/** Draws the filled panel with the answer. `checkedAt` is the time at which this device verified the proof. */
fun Page.verdictPanel(tone: Tone, headline: String, lines: List<String>, checkedAt: Instant? = null, name: String? = null) =
    panel(tone.severity) {
        name?.let(::strong)
        heading(headline, 26f, 8)
        lines.forEach { text(it, 17f, above = 4) }
        checkedAt?.let { withIcon(text(words["proofChecked", "time" to words.time(it.toEpochMilli())], 16f), Icon.SHIELD) }
    }

/** Draws a result below the top of the screen, with the shape and colour of its tone. */
fun Page.resultTile(tone: Tone, headline: String, lines: List<String>) = tile(colours.tone(tone.severity)) {
    headed(tone.severity) { heading(headline, above = 0).setTextColor(colours.tone(tone.severity)) }
    lines.filter(String::isNotEmpty).forEach { text(it, 16f, above = 4) }
}

/** Says that a check could not run at all, and what to do. */
fun Page.errorPanel(error: Throwable) {
    val advice = (error as? MedProofException)?.let { listOf(errorAdvice(it.code, words.tag)) }
    verdictPanel(Tone.CANNOT_TELL, words["app.noStart"], advice ?: listOf(words["app.noStartDetail"], words["app.noStartNext"]))
}

/** Draws the values to compare with the pack. */
fun Page.itemFields(item: ScannedItem) {
    val serials = listOf("codeSerial" to item.serial, "codeUnit" to item.sscc)
    pairs(serials.mapNotNull { (label, value) -> value?.let { words[label] to shown(it) } })
    val batch = listOf("codeLot" to item.batch, "codeExpiry" to item.expiryDate?.let(words::date))
    columns(batch.mapNotNull { (label, value) -> value?.let { { pairs(listOf(words[label] to shown(it))) } } })
}

/** Draws the medicine's name and what its code says. */
fun Page.medicineTile(name: String?, scan: String, answer: Assessment) = tile {
    name?.let { heading(it, above = 0) }
    answer.medicine?.run { listOf(form, manufacturer).filter(String::isNotEmpty).ifEmpty { null } }?.let { hint(it.joinToString(" · ")) }
    itemFields(answer.item ?: return@tile)
    if ("identifier.read-as" in answer.reasons) hint(words.say("identifier.read-as").detail)
    literalReading(scan)?.host?.let { hint(words["codeHost", "host" to shown(it)]) }
    if (isShopCode(scan)) hint(words["shopCode"])
}

/** Draws the row with every reason, the limits of the proof and its source. */
fun Page.howRow(answer: Assessment, verdict: Verdict, finding: Finding) = folded(words["how"], Icon.SHIELD) {
    heading(words["reasons"], above = 4)
    // "No recall or block was found" must not appear beside a recall, nor "not given to you" before the person says that they have it.
    val hidden = setOfNotNull(answer.recall?.let { "state.active" }, answer.question?.let { "state.not-dispensed" })
    for (reason in explain(words, answer.reasons - hidden, verdict, finding.reading)) {
        strong(reason.title)
        listOf(reason.detail, reason.next).filter(String::isNotEmpty).forEach { text(it, 16f, above = 2) }
    }
    verdict.axes.timeMs?.let { hint(words.say("axis.as-of", mapOf("time" to words.moment(it.toLong()))).title) }
    heading(words["notProved"])
    val history = "not-proved.history".takeIf { finding.node != null && !finding.historyShown }
    for (limit in listOfNotNull("not-proved.copy", "not-proved.contents", history).map(words::say)) {
        strong(limit.title)
        text(limit.detail, 16f, above = 2)
    }
    finding.lookup?.let { hint(words[if (it == "bundle") "exact" else it]) }
    finding.node?.let { pairs(listOf(words["answeredBy"] to shown(it))) }
}
