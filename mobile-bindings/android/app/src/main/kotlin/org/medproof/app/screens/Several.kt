package org.medproof.app.screens

import org.medproof.Assessment
import org.medproof.CheckedMany
import org.medproof.Choice
import org.medproof.ChoiceKind
import org.medproof.Contents
import org.medproof.Overview
import org.medproof.Purpose
import org.medproof.QuestionKind
import org.medproof.Replies
import org.medproof.Tone
import org.medproof.app.App
import org.medproof.app.Pack
import org.medproof.app.Page
import org.medproof.app.Screen
import org.medproof.app.Words
import org.medproof.app.answer.ExpiryTimer
import org.medproof.app.answer.advice
import org.medproof.app.answer.assessMany
import org.medproof.app.answer.errorPanel
import org.medproof.app.answer.isFromNode
import org.medproof.app.answer.isPurpose
import org.medproof.app.answer.nameOf
import org.medproof.app.answer.purposeRow
import org.medproof.app.answer.questionTile
import org.medproof.app.answer.severity
import org.medproof.app.answer.verdictPanel
import org.medproof.app.answer.warnKept
import org.medproof.app.shown

/** Core's overview of several packs from one proof. `typed` are the codes that were entered by hand. */
class Several(private val scans: List<String>, private val typed: Set<String> = emptySet()) : Screen() {
    private val expiry = ExpiryTimer(this)
    private var isChecking = false
    private var result: Result<CheckedMany>? = null
    private var purpose: Purpose? = null

    override fun title(words: Words) = words["severalTitle"]

    override fun draw(page: Page, app: App): Unit = page.run {
        val result = result
        if (result == null) {
            title(words["severalTitle"])
            told(words["checking"])
            return check(app)
        }
        result.fold({ show(app, assess(app, it), it.contents) }, { errorPanel(it) })
        register(app.medproof.network)
        plain(words["recheck"], ::checkAgain)
        plain(words["again"]) { app.home() }
    }

    override fun resume(app: App) {
        if (needsRecheck(app)) checkAgain()
    }

    private fun assess(app: App, checked: CheckedMany): Overview {
        val network = app.medproof.network.id
        val stored = checked.overview.answers.zip(scans) { answer, scan ->
            app.cabinet.withDenial(answer, Replies(purpose, typed = scan in typed), network)
        }
        return app.words.assessMany(stored)
    }

    private fun needsRecheck(app: App) = result?.getOrNull()?.let { assess(app, it) }?.answers.orEmpty().any { it.needsRecheck }

    private fun Page.show(app: App, overview: Overview, contents: List<Contents>) {
        val answers = overview.answers
        verdictPanel(overview.tone, overview.headline, overview.lines, answers.find { it.isFromNode }?.checkedAt)
        expiry.watch(answers)
        purposes(app, answers)
        for (unit in contents) {
            val label = if (unit.complete) "severalComplete" else "severalIncomplete"
            notice(words[label, "sscc" to unit.sscc, "seen" to unit.seen, "count" to unit.children])
        }
        list(app, overview)
        hint(words.say("not-proved.copy").title)
    }

    /** Offers the purposes that matter for any pack. Other questions are about one pack, and are asked on its own screen. */
    private fun Page.purposes(app: App, answers: List<Assessment>) {
        val choose = { choice: Choice ->
            purpose = choice.replies.purpose
            if (needsRecheck(app)) checkAgain() else redraw(fromTop = true)
        }
        val question = answers.mapNotNull { it.question }.find { it.kind == QuestionKind.PURPOSE }
        question?.let { questionTile(it, choose) }
        val asked = question?.choices.orEmpty().map { it.kind }
        // In the question about a date, the holder's choice is "I don't remember".
        val offered = answers.flatMap { it.question?.choices.orEmpty() }.filter { it.kind != ChoiceKind.HOLDER }
        val others = (offered + answers.flatMap { it.alternatives }).filter { it.isPurpose && it.kind !in asked }
        if (others.isNotEmpty()) menu { purposeRow(answers.first().purpose, others.distinctBy { it.kind }, choose) }
    }

    /** Lists each pack that needs a look, then one row for each medicine whose packs have no problem. */
    private fun Page.list(app: App, overview: Overview) {
        val (good, listed) = overview.order.map(UInt::toInt).partition { overview.answers[it].tone == Tone.OK }
        listed.take(MAX_ROWS).forEach { packRow(app, scans[it], overview.answers[it]) }
        if (listed.size > MAX_ROWS) text(words["severalMore", "count" to listed.size - MAX_ROWS])
        for (group in good.map(overview.answers::get).groupBy { it.item?.product }.values.take(MAX_ROWS)) {
            val commonLines = group.first().lines.filter { line -> group.all { line in it.lines } }
            card(group.first(), words["severalGood", "count" to group.size], commonLines)
        }
    }

    private fun Page.packRow(app: App, scan: String, answer: Assessment) {
        card(answer, answer.headline, answer.lines + answer.advice) {
            val item = answer.item
            listOfNotNull(if (item == null) scan else item.serial ?: item.sscc).forEach { hint(shown(it)) }
            item?.batch?.let { hint("${words["codeLot"]} ${shown(it)}") }
            // On its own, a duplicate would look like a good pack.
            if (answer.code == "answer.duplicate") return@card
            val pack = Pack(scan, answer.replies, listOf(scan, "", ""))
            link(words["cabinetOpen"]) { app.go(Answer(pack)) }.contentDescription = "${words["cabinetOpen"]}: ${shown(scan)}"
        }
    }

    private fun Page.card(answer: Assessment, headline: String, lines: List<String>, more: Page.() -> Unit = {}) = tile {
        headed(answer.tone.severity) {
            heading(words.nameOf(answer), above = 0)
            strong(headline).setTextColor(colours.tone(answer.tone.severity))
            lines.forEach { text(it, 16f, colours.soft, 2) }
            more()
        }
    }

    private fun checkAgain() {
        result = null
        redraw(fromTop = true)
    }

    private fun check(app: App) {
        if (isChecking) return
        isChecking = true
        app.medproof.ask({ library.checkMany(scans).also { warnKept(app.cabinet) } }) {
            isChecking = false
            result = it
            redraw()
        }
    }
}

private const val MAX_ROWS = 100
