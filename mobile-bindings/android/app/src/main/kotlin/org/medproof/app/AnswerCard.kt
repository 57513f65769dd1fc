package org.medproof.app

import android.graphics.Typeface
import android.widget.TextView
import org.medproof.Lookup
import org.medproof.Outcome
import org.medproof.Purpose
import org.medproof.Reading

/** The card of an answer: what it is, what to do, why, and what it does not prove. `more` stands after the reasons. */
fun Page.answerCard(answer: Outcome.Answered, purpose: Purpose, nowMs: Long, more: Page.() -> Unit) {
    val said = explain(words, answer, purpose, nowMs)
    answer.verdict.axes.ageMs?.takeIf { answer.lookup == Lookup.CARRIED }?.let { notice(words["fromSaved", "age" to words.messages.age(it)]) }
    // Green needs a node's answer: the pack may have been recalled since the proof was saved.
    val severity = if (said.overall.severity == "ok" && answer.node == null) "cannot-tell" else said.overall.severity
    card(severity, said.overall.title, said.overall.detail, said.overall.next) {
        said.question?.let { gotItThen(it.title) }
        if (said.reasons.isNotEmpty()) heading(words["reasons"])
        said.reasons.forEach { reason ->
            text(reason.title).typeface = Typeface.DEFAULT_BOLD
            if (reason.detail.isNotEmpty()) text(reason.detail, above = 0)
            if (reason.next.isNotEmpty()) hint(reason.next)
        }
        more()
        said.asOf?.let { hint(it) }
        heading(words["notProved"])
        said.notProved.forEach { text("• ${it.title}") }
        folded(words["how"]) {
            answer.lookup?.let { text(words[if (it == Lookup.BUNDLE) "exact" else it.name.lowercase()]) }
            answer.node?.let { pairs(listOf(words["answeredBy"] to it)) }
            said.notProved.forEach { text(it.detail) }
        }
    }
}

/** The card for when there is no verdict. A date on the pack that has passed needs none. */
fun Page.failureCard(failure: Failed, reading: Reading?, nowMs: Long) {
    val isOver = expired(words, reading, nowMs)
    if (isOver == null) return card("cannot-tell", words[failure.label], words["${failure.label}Detail"], words["${failure.label}Next"])
    card("bad", isOver.title, isOver.detail, isOver.next) { hint(words[failure.label]) }
}

/** Why there is no answer. */
enum class Failed(val label: String) {
    NO_ANSWER("noAnswer"),
    SLOW("slowAnswer"),
    REFUSED("refusedAnswer"),
    NO_START("app.noStart");

    companion object {
        /** What came of the questions, in one word: the most telling of all. */
        fun of(outcome: Outcome?): Failed {
            val reasons = outcome?.failures?.map { it.reason } ?: return NO_START
            return when {
                reasons.any { !it.startsWith("network:") } -> REFUSED
                reasons.any { Regex("time|slow", RegexOption.IGNORE_CASE).containsMatchIn(it) } -> SLOW
                else -> NO_ANSWER
            }
        }
    }
}

private fun Page.card(severity: String, title: String, detail: String, next: String, more: Page.() -> Unit = {}) {
    framed(colours.tone(severity)) {
        headed(severity) {
            heading(title, 24f, 0).setTextColor(colours.tone(severity))
            if (detail.isNotEmpty()) text(detail)
        }
        if (next.isNotEmpty()) {
            heading(words["next"])
            text(next)
        }
        more()
    }
}

/** Only the person knows whether they got the pack on the recorded day. */
private fun Page.gotItThen(question: String) {
    heading(question)
    lateinit var advice: TextView
    plain(words["yes"]) { advice.say(words["yesNext"]) }
    plain(words["no"]) { advice.say(listOf("notYours", "notYoursDetail", "notYoursNext").joinToString("\n\n") { words[it] }) }
    advice = told()
}
