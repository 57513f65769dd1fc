package org.medproof.app.answer

import android.widget.TextView
import org.medproof.Lookup
import org.medproof.Outcome
import org.medproof.Purpose
import org.medproof.app.Icon
import org.medproof.app.Page
import org.medproof.app.explain
import org.medproof.app.isShopCode
import org.medproof.app.label
import org.medproof.app.shown

/** Draws the filled panel with the verdict. Returns the line that explains its cause, if there is one. */
fun Page.verdictPanel(summary: Summary, footer: Page.() -> Unit = {}): TextView? {
    var cause: TextView? = null
    panel(summary.tone) {
        heading(summary.headline, 26f, 8)
        cause = summary.lines.map { text(it, 17f, above = 4) }.firstOrNull()
        footer()
    }
    return cause
}

/** Says when this device verified the proof. */
fun Page.proofLine(time: CheckTime) {
    withIcon(text(words["proofChecked", "time" to words.time(time.wallClockMs)], 16f), Icon.SHIELD)
}

/** Says how old a saved answer is, and what it may miss. */
fun Page.savedLines(answer: Outcome.Answered, summary: Summary) {
    val ageMs = answer.verdict.axes.ageMs?.takeIf { answer.lookup == Lookup.CARRIED } ?: return
    if (summary.tone != "bad") strong(words["savedUnchecked"])
    text(words["fromSaved", "age" to words.messages.age(ageMs)], 17f, above = 4)
}

/** Draws the medicine's name and the values to compare with the pack. Returns the view with the name, which may arrive later. */
fun Page.medicineTile(name: String?, scan: String, facts: Facts, showsExpiry: Boolean): TextView {
    val (reading, axes) = facts.reading to facts.verdict?.axes
    val product = reading?.products?.firstOrNull()?.let { "${words["codeProduct"]} ${shown(it.substringAfter(':'))}" }
    lateinit var title: TextView
    tile {
        title = heading(name ?: product ?: words["codeRead"], above = 0)
        // An unreadable code may be a person's, as on a wristband, so it is not repeated.
        if (reading == null) return@tile
        val expiry = (reading.expiryDay ?: axes?.expiryDay)?.takeIf { showsExpiry }?.let(words::day)
        val serials = listOf("codeSerial" to reading.serial, "codeUnit" to reading.sscc)
        pairs(serials.mapNotNull { (label, value) -> value?.let { words[label] to shown(it) } })
        val batch = listOf("codeLot" to (reading.lot ?: axes?.lotLedger), "codeExpiry" to expiry)
        columns(batch.mapNotNull { (label, value) -> value?.let { { pairs(listOf(words[label] to shown(it))) } } })
        if ("identifier.read-as" in facts.verdict?.reasons.orEmpty()) hint(words.say("identifier.read-as").detail)
        reading.host?.let { hint(words["codeHost", "host" to shown(it)]) }
        if (isShopCode(scan)) hint(words["shopCode"])
    }
    return title
}

/** Asks whether the user has the pack or is about to buy it. */
fun Page.purposeQuestion(choose: (Purpose) -> Unit) {
    tile {
        heading(words["purposeTitle"], above = 0)
        PATIENT_PURPOSES.forEach { purpose -> option(words[purpose.label], words["${purpose.label}Hint"]) { choose(purpose) } }
    }
}

/** Draws the row in which the user chooses a purpose at work, or changes the chosen one. */
fun Page.purposeRow(chosen: Purpose?, choose: (Purpose) -> Unit) {
    val label = if (chosen == null) words["atWork"] else words["purposeChosen", "purpose" to words[chosen.label]]
    val others = Purpose.entries - if (chosen == null) PATIENT_PURPOSES.toSet() else setOf(chosen)
    folded(label, Icon.PERSON) { others.forEach { purpose -> plain(words[purpose.label]) { choose(purpose) } } }
}

/** Asks a holder whether they got the pack on the day when it was dispensed. */
fun Page.dayQuestion(day: Long, isConfirmed: Boolean, reply: (Boolean) -> Unit) {
    tile {
        heading(words["gotItThen", "day" to words.day(day.toUInt())], above = 0)
        text(words[if (isConfirmed) "gotItConfirmed" else "gotItThenWhy"], 16f, above = 4)
        val yes: Page.() -> Unit = { plain(words["yes"]) { reply(true) } }
        val no: Page.() -> Unit = { plain(words["no"]) { reply(false) } }
        columns(listOf(yes, no))
    }
}

/** Draws the row with every reason, the limits of the proof and its source. */
fun Page.howRow(answer: Outcome.Answered, facts: Facts) = folded(words["how"], Icon.SHIELD) {
    val verdict = facts.explained ?: answer.verdict
    heading(words["reasons"], above = 4)
    for (reason in explain(words, verdict, facts.reading, facts.purpose ?: Purpose.HOLDER).reasons) {
        strong(reason.title)
        listOf(reason.detail, reason.next).filter(String::isNotEmpty).forEach { text(it, 16f, above = 2) }
    }
    verdict.axes.timeMs?.let { hint(words.say("axis.as-of", mapOf("time" to words.moment(it.toLong()))).title) }
    heading(words["notProved"])
    val history = "not-proved.history".takeIf { answer.node != null && !answer.historyShown }
    for (limit in listOfNotNull("not-proved.copy", "not-proved.contents", history).map(words::say)) {
        strong(limit.title)
        text(limit.detail, 16f, above = 2)
    }
    answer.lookup?.let { hint(words[if (it == Lookup.BUNDLE) "exact" else it.name.lowercase()]) }
    answer.node?.let { pairs(listOf(words["answeredBy"] to shown(it))) }
}
