package org.medproof.app.screens

import android.Manifest.permission.POST_NOTIFICATIONS
import android.os.Build
import android.widget.TextView
import org.medproof.Outcome
import org.medproof.Purpose
import org.medproof.Reading
import org.medproof.app.App
import org.medproof.app.Icon
import org.medproof.app.KeptPack
import org.medproof.app.Medicine
import org.medproof.app.Pack
import org.medproof.app.Page
import org.medproof.app.Recall
import org.medproof.app.Screen
import org.medproof.app.Words
import org.medproof.app.answer.CheckResult
import org.medproof.app.answer.Facts
import org.medproof.app.answer.Summary
import org.medproof.app.answer.checkPack
import org.medproof.app.answer.dayQuestion
import org.medproof.app.answer.dispensedDayOf
import org.medproof.app.answer.howRow
import org.medproof.app.answer.mayBeTypo
import org.medproof.app.answer.medicineTile
import org.medproof.app.answer.proofLine
import org.medproof.app.answer.purposeQuestion
import org.medproof.app.answer.purposeRow
import org.medproof.app.answer.savedLines
import org.medproof.app.answer.summarize
import org.medproof.app.answer.verdictPanel
import org.medproof.app.leaflet.LeafletSource
import org.medproof.app.report.Report
import org.medproof.parseScan
import org.medproof.scanCodes

/** The answer about the pack in hand: the verdict, the next step, the medicine, and then everything else. */
class Answer(private var pack: Pack) : Screen() {
    private var isChecking = false
    private var result: CheckResult? = null
    private var medicine: Medicine? = null
    private var recall: Recall? = null
    private var isKept = false
    private var network = ""

    /** Fills in the name and the recall order. They arrive later, and a redraw would interrupt a screen reader. */
    private var showDetails: () -> Unit = {}
    private val answer: Outcome.Answered? get() = result?.answers?.get(pack.purpose ?: Purpose.HOLDER)
    private val readings get() = answer?.reading?.let(::listOf) ?: parseScan(pack.scan, false).readings
    private val ids get() = readings.map { KeptPack.id(it, network) }

    override fun title(words: Words) = words["answerTitle"]

    override fun draw(page: Page, app: App): Unit = page.run {
        val result = result
        if (result == null) {
            title(words["answerTitle"])
            told(words["checking"])
            return check(app)
        }
        val facts = result.facts(pack, ids.any(app.cabinet::isDenied))
        val summary = summarize(words, facts, System.currentTimeMillis())
        val cause = panel(result, summary)
        nextStep(app, facts, summary)
        // The panel of a good pack already names the date.
        val name = medicineTile(medicine?.inWords(words), pack.scan, facts, showsExpiry = summary.tone != "ok")
        register(app.medproof(network).network)
        actions(app, facts, summary)
        showDetails = {
            medicine?.inWords(words)?.let { name.text = it }
            recall?.takeIf { facts.verdict?.let(Recall::isOrdered) == true }?.let { cause?.text = it.inWords(words) }
        }
        showDetails()
    }

    override fun resume(app: App) {
        if (result?.time?.isStale == true) checkAgain()
    }

    private fun Page.panel(result: CheckResult, summary: Summary): TextView? = verdictPanel(summary) {
        val proved = answer?.takeIf { it.verdict.axes.trust == "quorum" } ?: return@verdictPanel
        savedLines(proved, summary)
        proofLine(result.time)
    }

    /** Draws the advice, or the open question in its place. */
    private fun Page.nextStep(app: App, facts: Facts, summary: Summary) {
        val day = facts.dispensedDay.takeIf { summary.tone != "bad" }
        when {
            facts.isUndecided && summary.tone == "note" -> purposeQuestion(::choose)

            day != null -> dayQuestion(day, day == facts.confirmedDay) { reply(app, it) }

            summary.next != null -> tile {
                heading(summary.next.title, above = 0)
                text(summary.next.text, 16f, above = 4)
            }
        }
    }

    private class Action(val label: String, val run: () -> Unit)

    /** Draws the buttons. The primary one is the likely next step; an open question has none. */
    private fun Page.actions(app: App, facts: Facts, summary: Summary) {
        val canKeep = !isKept && packToKeep() != null && !(facts.isUndecided && summary.tone == "note")
        val keep = Action("keep") { keep(app) }.takeIf { canKeep }
        val again = Action("again") { app.home() }
        val recheck = Action("recheck", ::checkAgain)
        val report = Action("report") { app.go(ReportForm(report(facts), network)) }
        val isSuspect = facts.isDenied || facts.verdict?.reasons.orEmpty().any(SUSPECT::containsMatchIn)
        val primary = when (summary.tone) {
            "ok" -> keep ?: again
            "bad" -> if (isSuspect) report else again
            "cannot-tell" -> recheck
            "note" -> null
            else -> again
        }
        if (isKept) told(words["kept"])
        primary?.let { main(words[it.label], it.run) }
        if (facts.isDenied) plain(words["notYoursBack"]) { reply(app, true) }
        menu {
            facts.reading?.takeIf { it.products.isNotEmpty() && facts.verdict?.axes?.identifier != "unknown-product" }?.let { reading ->
                row(words["readLeaflet"], Icon.LEAFLET) { app.go(leaflet(app, reading)) }
            }
            if (facts.differs(Purpose.entries)) purposeRow(pack.purpose, ::choose)
            answer?.takeIf { it.verdict.axes.run { identifier == "registered" && level != "product" } }?.let { found ->
                row(words["happened"], Icon.ROUTE) { app.go(journey(found)) }
            }
            if (primary !== report) row(words["report"], Icon.FLAG, report.run)
            answer?.let { howRow(it, facts) }
        }
        listOfNotNull(keep, recheck, again).filter { it !== primary }.forEach { plain(words[it.label], it.run) }
    }

    private fun report(facts: Facts): Report {
        // An unreadable code may be a person's, as on a wristband.
        val code = if (readings.isEmpty()) "" else answer?.code ?: pack.scan
        return Report(code, facts.verdict, answer?.proof, setOfNotNull("not-given-to-me".takeIf { facts.isDenied }))
    }

    private fun leaflet(app: App, reading: Reading): Screen {
        val id = KeptPack.id(reading, network)
        val lot = answer?.verdict?.axes?.lotLedger ?: app.cabinet.find(id)?.lot ?: reading.lot
        return LeafletScreen(pack.copy(scan = answer?.code ?: pack.scan, network = network), id, reading.products, lot, ::medicine, result)
    }

    private fun journey(found: Outcome.Answered) =
        Journey(pack.copy(scan = found.code ?: pack.scan, network = network), found.verdict) { result = null }

    private fun choose(purpose: Purpose) {
        pack = pack.copy(purpose = purpose)
        showReply()
    }

    /** Stores the reply to "Did you get this around …?". */
    private fun reply(app: App, isYes: Boolean) {
        val day = result?.answers?.get(Purpose.HOLDER)?.let { dispensedDayOf(it.verdict, Purpose.HOLDER) }
        pack = pack.copy(confirmedDay = day.takeIf { isYes })
        for (id in ids) {
            app.cabinet.setDenied(id, !isYes)
            app.cabinet.change(id) { it.copy(confirmedDay = pack.confirmedDay) }
        }
        showReply()
    }

    /** A screen that was left open must not turn green on an old proof. */
    private fun showReply() = if (result?.time?.isStale == true) checkAgain() else redraw(fromTop = true)

    private fun checkAgain() {
        result = null
        redraw(fromTop = true)
    }

    private fun keep(app: App) {
        val kept = packToKeep() ?: return
        app.cabinet.keep(kept)
        val leaflet = LeafletSource(app.medproof(network), app.cabinet, kept, app.words.edition)
        app.medproof(network).download({ leaflet.refresh(isNew = true) }) {}
        isKept = true
        redraw()
        if (Build.VERSION.SDK_INT >= Build.VERSION_CODES.TIRAMISU) app.askPermission(POST_NOTIFICATIONS)
    }

    private fun packToKeep(): KeptPack? =
        result?.answers?.get(pack.keptPurpose)?.let { KeptPack.of(pack, it, medicine, recall, network, System.currentTimeMillis()) }

    private fun check(app: App) {
        if (isChecking) return
        isChecking = true
        network = app.medproof(pack.network).network.id
        val kept = app.cabinet.like(pack.scan, network)
        val checked = pack
        app.medproof(network).ask({ checkPack(checked, kept) }) { outcome ->
            isChecking = false
            result = outcome.getOrElse { CheckResult.notStarted() }
            adopt(app, kept?.takeIf { it.id in ids })
            val question = answer?.let(::questionOf)
            if (question != null) host?.replace(question) else redraw()
            if (medicine == null && answer?.node != null) learnName(app)
            answer?.takeIf { Recall.isOrdered(it.verdict) }?.let { learnRecall(app, it) }
        }
    }

    /** Takes over what is stored about this pack, and stores the new answer. */
    private fun adopt(app: App, kept: KeptPack?) {
        isKept = kept != null
        if (kept == null) return
        medicine = medicine ?: kept.medicine
        recall = recall ?: kept.recall
        pack = pack.copy(confirmedDay = pack.confirmedDay ?: kept.confirmedDay)
        result?.keptAnswer?.let { now -> app.cabinet.change(kept.id) { it.renewed(now, System.currentTimeMillis()).copy(news = null) } }
    }

    private fun learnName(app: App) {
        val product = answer?.reading?.products?.firstOrNull() ?: return
        app.medproof(network).ask({ product(product) }) { info ->
            val learnt = Medicine(info.getOrNull() ?: return@ask)
            medicine = learnt
            ids.forEach { id -> app.cabinet.change(id) { it.copy(medicine = learnt) } }
            showDetails()
        }
    }

    private fun learnRecall(app: App, recalled: Outcome.Answered) {
        app.medproof(network).ask({ recall(recalled) }) { order ->
            val learnt = order.getOrNull() ?: return@ask
            recall = learnt
            ids.forEach { id -> app.cabinet.change(id) { it.copy(recall = learnt) } }
            showDetails()
        }
    }

    /** Returns the screen on which the user compares the code with the pack, if the ledger left open what the code says. */
    private fun questionOf(answer: Outcome.Answered): Screen? {
        val reasons = answer.verdict.reasons
        return when {
            pack.isCompared -> null
            "identifier.scan.ambiguous" in reasons -> scanCodes(pack.scan).takeIf { it.size > 1 }?.let { ChooseReading(pack, it) }
            "identifier.typed" in reasons || (pack.typed != null && mayBeTypo(answer.verdict)) -> Compare(pack, answer)
            else -> null
        }
    }
}

/** Reasons that suggest a falsified or diverted pack. */
private val SUSPECT = Regex("^(identifier\\.absent|agreement\\.|state\\.(stolen|destroyed|exported|sample))")
