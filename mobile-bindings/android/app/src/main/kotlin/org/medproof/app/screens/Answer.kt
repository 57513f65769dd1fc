package org.medproof.app.screens

import android.Manifest.permission.POST_NOTIFICATIONS
import android.os.Build
import android.os.Handler
import android.os.Looper
import kotlinx.coroutines.Job
import org.medproof.Assessment
import org.medproof.Choice
import org.medproof.ItemKind
import org.medproof.OpenQuestion
import org.medproof.Purpose
import org.medproof.QuestionKind
import org.medproof.Replies
import org.medproof.Tone
import org.medproof.Verdict
import org.medproof.app.App
import org.medproof.app.Icon
import org.medproof.app.KeptPack
import org.medproof.app.Pack
import org.medproof.app.Page
import org.medproof.app.Screen
import org.medproof.app.Words
import org.medproof.app.answer.CheckResult
import org.medproof.app.answer.ExpiryTimer
import org.medproof.app.answer.TypedBatch
import org.medproof.app.answer.assess
import org.medproof.app.answer.checkPack
import org.medproof.app.answer.choiceButton
import org.medproof.app.answer.errorPanel
import org.medproof.app.answer.howRow
import org.medproof.app.answer.isFromNode
import org.medproof.app.answer.isPurpose
import org.medproof.app.answer.literalReading
import org.medproof.app.answer.medicineTile
import org.medproof.app.answer.nameOf
import org.medproof.app.answer.purposeRow
import org.medproof.app.answer.questionTile
import org.medproof.app.answer.typedCode
import org.medproof.app.answer.verdictPanel
import org.medproof.app.leaflet.LeafletSource
import org.medproof.app.report.Report
import org.medproof.parseScan

/** Core's answer about the pack in hand: the headline, the question or next step, the medicine, and then everything else. */
class Answer(private var pack: Pack) : Screen() {
    private val expiry = ExpiryTimer(this)
    private val typedBatch = TypedBatch(this)
    private val handler = Handler(Looper.getMainLooper())
    private var running: Job? = null
    private var result: CheckResult? = null
    private var error: Throwable? = null
    private var network = ""

    /** True until the next check has a verdict. `result` is hidden meanwhile, but that check starts from its facts. */
    private var isWaiting = true

    override fun title(words: Words) = words["answerTitle"]

    override fun draw(page: Page, app: App): Unit = page.run {
        if (isWaiting) {
            title(words["answerTitle"])
            told(words["checking"])
            return check(app)
        }
        // A check that could not run must not hide a warning, nor leave an answer that would expire.
        val answer = assess(app)?.takeIf { error == null || it.expiresAt == null }
        if (answer != null) return show(app, answer)
        error?.let { errorPanel(it) }
        main(words["recheck"], ::checkAgain)
    }

    override fun resume(app: App) {
        if (!isWaiting && assess(app)?.needsRecheck == true) checkAgain()
    }

    private fun assess(app: App): Assessment? = result?.let { app.words.assess(app.cabinet.withDenial(it.answer, pack.replies, network)) }

    private fun kept(app: App, answer: Assessment): KeptPack? = app.cabinet.idsOf(answer, network).firstNotNullOfOrNull(app.cabinet::find)

    private fun Page.show(app: App, answer: Assessment) {
        val kept = kept(app, answer)
        val lines = kept?.released?.recallLines(words, answer).orEmpty() + answer.lines
        val name = answer.medicine?.let { words.nameOf(answer) }
        verdictPanel(answer.tone, answer.headline, lines, answer.checkedAt.takeIf { answer.isFromNode }, name)
        expiry.watch(listOf(answer))
        val question = answer.question
        if (question?.kind == QuestionKind.TYPING) return typingQuestion(app, question)
        question?.let { questionTile(it, { choice -> reply(app, choice) }) }
        answer.next?.let { next ->
            tile {
                heading(next.title, above = 0)
                text(next.text, 16f, above = 4)
            }
        }
        typedBatch.draw(this, answer)
        medicineTile(words.nameOf(answer, kept?.released).takeIf { name == null }, pack.scan, answer)
        val source = app.medproof(network).network
        source.officialLookup?.takeIf { answer.tone == Tone.UNKNOWN }?.let { plain(words["officialLookup"]) { app.browse(it) } }
        register(source)
        actions(app, answer, kept != null)
    }

    private fun Page.typingQuestion(app: App, question: OpenQuestion) {
        val reading = result?.evidence?.finding?.reading ?: parseScan(pack.scan, false).readings.firstOrNull()
        questionTile(question, { reply(app, it) }) { reading?.let { typedCode(it) } }
        plain(words["confirmNo"]) { app.replace(TypeCode(pack.carried, pack.fields)) }
    }

    private class Action(val label: String, val run: () -> Unit)

    /** Draws the buttons. The primary one is the likely next step; an open question has none. */
    private fun Page.actions(app: App, answer: Assessment, isKept: Boolean) {
        // Saving would turn a pack that is dispensed and on offer into the person's own.
        val isResold = answer.purpose == Purpose.BUYER && answer.item?.dispensedDate != null
        val canKeep = !isKept && !isResold && running == null && answer.question?.kind != QuestionKind.PURPOSE
        val keepLabel = if (answer.tone == Tone.UNKNOWN) "keepUnknown" else "keep"
        val keep = KeptPack.of(answer, result?.proof, network)?.takeIf { canKeep }?.let { Action(keepLabel) { keep(app, it) } }
        val again = Action("again") { app.home() }
        val recheck = Action("recheck", ::checkAgain)
        val report = Action("report") { app.go(ReportForm(report(answer), network, ::deny)) }
        val primary = when (answer.tone) {
            Tone.OK, Tone.NOTE, Tone.UNKNOWN -> keep ?: again
            Tone.BAD -> if (answer.replies.denied || answer.reasons.any(SUSPECT::containsMatchIn)) report else again
            Tone.CANNOT_TELL -> recheck
            Tone.WARN -> again
        }.takeIf { answer.question == null }
        val (purposes, corrections) = answer.alternatives.partition { it.isPurpose }
        if (isKept) told(words["kept"])
        primary?.let { main(words[it.label], it.run) }
        corrections.forEach { choice -> choiceButton(choice) { reply(app, it) } }
        menu {
            leafletRow(app, answer)
            if (purposes.isNotEmpty()) purposeRow(answer.purpose, purposes) { reply(app, it) }
            val verdict = result?.verdict(answer.purpose)
            if (verdict?.axes?.identifier == "registered" && answer.item?.kind != ItemKind.PRODUCT) {
                row(words["happened"], Icon.ROUTE) { app.go(journey(answer, verdict)) }
            }
            if (primary !== report) row(words["report"], Icon.FLAG, report.run)
            if (verdict != null) result?.evidence?.let { howRow(answer, verdict, it.finding) }
        }
        listOfNotNull(keep, recheck, again).filter { it !== primary }.forEach { plain(words[it.label], it.run) }
    }

    private fun report(answer: Assessment): Report {
        // An unreadable code may be a person's, as on a wristband.
        val code = if (parseScan(pack.scan, false).readings.isEmpty()) "" else result?.evidence?.finding?.code ?: answer.scan
        return Report(
            code,
            result?.verdict(answer.purpose),
            result?.proof,
            setOfNotNull(
                "not-given-to-me".takeIf {
                    answer.replies.denied
                },
            ),
        )
    }

    private fun Page.leafletRow(app: App, answer: Assessment) {
        val item = answer.item?.takeIf { it.product != null && "identifier.unknown-product" !in answer.reasons } ?: return
        row(words["readLeaflet"], Icon.LEAFLET) {
            val products = literalReading(answer.scan)?.products ?: listOfNotNull(item.product)
            val lot = result?.verdict(answer.purpose)?.axes?.lotLedger ?: kept(app, answer)?.item?.batch ?: item.batch
            app.go(LeafletScreen(pack.copy(scan = answer.scan, network = network), KeptPack.id(item.id, network), products, lot, answer))
        }
    }

    private fun journey(answer: Assessment, verdict: Verdict): Screen {
        val code = result?.evidence?.finding?.code ?: answer.scan
        return Journey(Pack(code, Replies(answer.purpose), carried = pack.carried, network = network), verdict) { proof ->
            pack = pack.copy(carried = proof)
            isWaiting = true
        }
    }

    private fun reply(app: App, choice: Choice) {
        record(app, choice)
        if (choice.scan != null || assess(app)?.needsRecheck == true) checkAgain() else redraw(fromTop = true)
    }

    private fun deny(app: App) {
        val answer = assess(app) ?: return
        val choices = answer.question?.choices.orEmpty() + answer.alternatives
        choices.find { it.replies.denied && !answer.replies.denied }?.let { record(app, it) }
    }

    private fun record(app: App, choice: Choice) {
        val before = assess(app) ?: return
        val replies = choice.replies
        if (replies.denied != before.replies.denied || replies.confirmedDate != before.replies.confirmedDate) {
            for (id in app.cabinet.idsOf(before, network)) {
                app.cabinet.setDenied(id, replies.denied)
                app.cabinet.change(id) { it.withReplies { replies } }
            }
        }
        pack = pack.copy(scan = choice.scan ?: pack.scan, replies = replies)
    }

    private fun checkAgain() {
        running?.cancel()
        running = null
        isWaiting = true
        redraw(fromTop = true)
    }

    private fun keep(app: App, kept: KeptPack) {
        app.cabinet.keep(kept)
        val leaflet = LeafletSource(app.medproof(network), app.cabinet, kept, app.words.edition)
        app.medproof(network).download({ leaflet.refresh(isNew = true) }) {}
        redraw()
        if (Build.VERSION.SDK_INT >= Build.VERSION_CODES.TIRAMISU) app.askPermission(POST_NOTIFICATIONS)
    }

    private fun check(app: App) {
        if (running != null) return
        network = app.medproof(pack.network).network.id
        val checked = pack
        val before = result?.answer
        lateinit var job: Job
        // A redraw interrupts a screen reader, so the early verdict appears only if the details are slow.
        val onVerdict: (Assessment) -> Unit = { early ->
            handler.postDelayed({ if (running === job) receive(app, Result.success(CheckResult(early, null))) }, DETAILS_WAIT_MS)
        }
        job = app.medproof(network).ask({ checkPack(checked, app.cabinet, before, onVerdict = onVerdict) }) { outcome ->
            if (running !== job) return@ask
            running = null
            receive(app, outcome)
        }
        running = job
    }

    private fun receive(app: App, outcome: Result<CheckResult>) {
        isWaiting = false
        error = outcome.exceptionOrNull()
        outcome.onSuccess { checked ->
            result = checked
            kept(app, checked.answer)?.let { adopt(app, it, isSameCode = it.stored.scan == checked.answer.scan) }
        }
        redraw()
    }

    /** Takes over the replies of the saved pack, so that its questions are not asked again. */
    private fun adopt(app: App, kept: KeptPack, isSameCode: Boolean) {
        val saved = kept.stored.replies
        val replies = if (isSameCode && pack.replies.purpose == null) saved else pack.replies
        pack = pack.copy(replies = replies.copy(confirmedDate = replies.confirmedDate ?: saved.confirmedDate))
        if (host != null) app.cabinet.change(kept.id) { it.copy(news = null) }
    }
}

private const val DETAILS_WAIT_MS = 500L

/** Reasons that suggest a falsified or diverted pack. */
private val SUSPECT = Regex("^(identifier\\.absent|agreement\\.|state\\.(stolen|destroyed|exported|sample))")
