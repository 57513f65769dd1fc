package org.medproof.app.screens

import android.view.Gravity
import org.medproof.app.App
import org.medproof.app.CabinetNews
import org.medproof.app.CodeSample
import org.medproof.app.DailyCheckStatus
import org.medproof.app.Icon
import org.medproof.app.Page
import org.medproof.app.Renewal
import org.medproof.app.Screen
import org.medproof.app.Words
import org.medproof.app.cabinetNews

/** Where everything begins: how to give the code of a pack. A saved answer that was opened waits here for its code. */
class Start(private val saved: ByteArray? = null, private val isNoAnswer: Boolean = false) : Screen() {
    private var renewal: Renewal? = null
    private var shownNews: CabinetNews? = null

    override fun title(words: Words) = words["startTitle"]

    override fun draw(page: Page, app: App): Unit = page.run {
        title(words["startTitle"])
        news(app)
        register(app)
        if (saved != null) notice(words["savedOpen"])
        told(if (isNoAnswer) words["savedNone"] else "")
        text(words["startIntro"])
        tile { columns(listOf(sample("squareCode", isSquare = true), sample("traceCode", isSquare = false))) }
        main(words["scanCode"]) { app.go(Scanning(saved)) }
        val photo: Page.() -> Unit = { plain(words["choosePhoto"]) { app.choosePhoto(saved) } }
        val type: Page.() -> Unit = { plain(words["typeCode"]) { app.go(TypeCode(saved)) } }
        columns(listOf(photo, type))
        val count = app.cabinet.all().size
        if (count > 0) DailyCheckStatus(into.context).problems().firstOrNull()?.let { dailyCheckProblem(app, it) }
        menu {
            row(if (count > 0) words["cabinetCount", "count" to count] else words["cabinetLink"], Icon.CROSS) { app.go(MyMedicines()) }
            row(words["severalLink"], Icon.BOX) { app.go(SeveralEntry()) }
            row(words["recallsLink"], Icon.ALERT) { app.go(Recalls()) }
            row(words["openSaved"], Icon.SHIELD) { app.chooseSavedAnswer() }
            row(words["app.aboutTitle"], Icon.PERSON) { app.go(About()) }
        }
        hint(words["limits"])
    }

    private fun sample(label: String, isSquare: Boolean): Page.() -> Unit = {
        add(CodeSample(into.context, isSquare), 0, dp(70))
        text(words[label], 16f, colours.soft, 4).gravity = Gravity.CENTER_HORIZONTAL
    }

    /** The daily check may have found a recall while the app was in the background. */
    override fun resume(app: App) {
        redraw()
        if (app.isCabinetChecked) return
        // A redraw interrupts a screen reader, so it needs a reason.
        val onChecked = { _: String -> if (cabinetNews(app.words, app.cabinet.all()) != shownNews) redraw() }
        renewal = Renewal({ app.medproof(it) }, app.cabinet, onChecked) { app.isCabinetChecked = it }
        renewal?.go(chosen = app.medproof.network.id)
    }

    override fun pause() {
        renewal?.cancel()
    }

    /** Whoever left the app's own register finds the way back here. */
    private fun Page.register(app: App) {
        val network = app.medproof.network.takeUnless { it.isOwn } ?: return
        notice("") {
            register(network)
            link(words["app.registers"]) { app.go(Registers()) }
        }
    }

    /** What somebody must know about packs that they keep, before anything else. */
    private fun Page.news(app: App) {
        val news = cabinetNews(words, app.cabinet.all())
        shownNews = news
        if (news.lines.isNotEmpty()) warnings(app, news)
        news.lifted.forEach { notice(it, colours.tone("note")) }
    }

    private fun Page.warnings(app: App, news: CabinetNews) {
        val bad = news.unusableCount
        notice("", colours.tone(if (bad > 0) "bad" else "warn")) {
            news.lines.forEach { text(it) }
            link(words["noticeBad", "count" to bad].takeIf { bad > 0 } ?: words["cabinetLink"]) { app.go(MyMedicines()) }
        }
    }
}
