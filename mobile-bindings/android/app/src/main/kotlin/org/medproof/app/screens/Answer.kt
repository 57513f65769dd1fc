package org.medproof.app.screens

import android.Manifest.permission.POST_NOTIFICATIONS
import android.graphics.Typeface
import android.os.Build
import android.os.SystemClock
import android.view.View
import android.widget.Button
import android.widget.TextView
import org.medproof.Outcome
import org.medproof.app.App
import org.medproof.app.Failed
import org.medproof.app.KeptPack
import org.medproof.app.Medicine
import org.medproof.app.Pack
import org.medproof.app.Page
import org.medproof.app.Recall
import org.medproof.app.Screen
import org.medproof.app.Words
import org.medproof.app.answerCard
import org.medproof.app.failureCard
import org.medproof.app.say
import org.medproof.app.shown
import org.medproof.parseScan
import org.medproof.scanCodes

/** The answer about the pack in hand, and what can be done with it. */
class Answer(private val pack: Pack) : Screen() {
    private var isAsked = false
    private var found: Result<Outcome>? = null
    private var medicine: Medicine? = null
    private var recall: Recall? = null
    private var isKept = false
    private var answeredAtMs = 0L
    private var network = ""
    private var name: TextView? = null
    private var ordered: TextView? = null
    private val answer get() = found?.getOrNull() as? Outcome.Answered
    private val reading by lazy { parseScan(pack.scan, false).readings.singleOrNull() }

    override fun title(words: Words) = words["answerTitle"]

    override fun draw(page: Page, app: App): Unit = page.run {
        if (found == null) {
            title(words["answerTitle"])
            told(words["checking"])
            return ask(app)
        }
        // Which medicine it is stands before what is said about it.
        name = title(medicine?.inWords(words) ?: words["answerTitle"])
        val now = System.currentTimeMillis()
        answer?.let { answerCard(it, pack.purpose, now) { recalled(it) } } ?: failureCard(Failed.of(found?.getOrNull()), reading, now)
        (answer?.reading ?: reading)?.let { read ->
            heading(words["codeRead"])
            pairs(words.pairs(read))
            read.host?.let { hint(words["codeHost", "host" to shown(it)]) }
        }
        register(app.medproof(network).network)
        ways(app)
    }

    /** Android keeps a screen for days while the app is in the background. */
    override fun resume(app: App) {
        if (found != null && SystemClock.elapsedRealtime() - answeredAtMs > MAX_ANSWER_AGE_MS) app.replace(Answer(pack))
    }

    /** Who recalled it; a kept order counts only while it is recalled. */
    private fun Page.recalled(answer: Outcome.Answered) {
        val order = recall?.takeIf { Recall.isOrdered(answer.verdict) }
        ordered = told(order?.inWords(words).orEmpty()).apply { typeface = Typeface.DEFAULT }
    }

    private fun Page.ways(app: App) {
        val told = told(if (isKept) words["kept"] else "")
        if (!isKept && packToKeep() != null) {
            lateinit var keep: Button
            keep = plain(words["keep"]) {
                packToKeep()?.let(app.cabinet::keep)
                isKept = true
                told.say(words["kept"])
                keep.visibility = View.GONE
                if (Build.VERSION.SDK_INT >= Build.VERSION_CODES.TIRAMISU) app.askPermission(POST_NOTIFICATIONS)
            }
        }
        plain(words["recheck"]) { app.replace(Answer(pack)) }
        main(words["again"]) { app.home() }
    }

    private fun packToKeep() = answer?.let { KeptPack.of(pack, it, medicine, recall, network, System.currentTimeMillis()) }

    private fun ask(app: App) {
        if (isAsked) return
        isAsked = true
        network = app.medproof(pack.network).network.id
        val kept = app.cabinet.like(pack.scan, network)
        isKept = kept != null
        medicine = kept?.medicine
        recall = kept?.recall
        app.medproof(network).ask({ check(pack.scan, pack.purpose, pack.carried ?: kept?.proof) }) { outcome ->
            found = outcome
            answeredAtMs = SystemClock.elapsedRealtime()
            answer?.let { now -> kept?.let { app.cabinet.change(it.id) { known -> known.renewed(now, System.currentTimeMillis()).copy(news = null) } } }
            val question = answer?.let(::questionOf)
            if (question != null) host?.replace(question) else redraw()
            if (medicine == null && answer?.node != null) learnName(app)
            answer?.takeIf { Recall.isOrdered(it.verdict) }?.let { learnRecall(app, it) }
        }
    }

    /** The medicine's name, which a proof of the product gives. The answer does not wait for it. */
    private fun learnName(app: App) {
        val product = answer?.reading?.products?.firstOrNull() ?: return
        app.medproof(network).ask({ product(product) }) { info ->
            val learnt = Medicine(info.getOrNull() ?: return@ask)
            medicine = learnt
            packToKeep()?.let { app.cabinet.change(it.id) { known -> known.copy(medicine = learnt) } }
            name?.run { text = learnt.inWords(Words.of(context)) ?: text }
        }
    }

    /** Who recalled it, when and why: that changes nothing in the answer, which does not wait for it. */
    private fun learnRecall(app: App, recalled: Outcome.Answered) {
        app.medproof(network).ask({ recall(recalled) }) { order ->
            val learnt = order.getOrNull() ?: return@ask
            recall = learnt
            packToKeep()?.let { app.cabinet.change(it.id) { known -> known.copy(recall = learnt) } }
            ordered?.run { say(learnt.inWords(Words.of(context))) }
        }
    }

    /** The screen on which a person compares the code with the pack, where the ledger left it open what the code says. */
    private fun questionOf(answer: Outcome.Answered): Screen? {
        val (overall, reasons, axes) = answer.verdict
        return when {
            pack.isCompared -> null
            "identifier.scan.ambiguous" in reasons -> scanCodes(pack.scan).takeIf { it.size > 1 }?.let { ChooseReading(pack, it) }
            "identifier.typed" in reasons || (pack.typed != null && axes.identifier == "absent" && overall == "do-not-use") -> Compare(pack, answer)
            else -> null
        }
    }

    private companion object {
        const val MAX_ANSWER_AGE_MS = 60_000L
    }
}
