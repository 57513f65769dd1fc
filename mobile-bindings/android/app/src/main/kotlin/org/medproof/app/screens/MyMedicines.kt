package org.medproof.app.screens

import android.graphics.Typeface
import org.medproof.app.App
import org.medproof.app.KeptPack
import org.medproof.app.Page
import org.medproof.app.RECALL_REPORTED
import org.medproof.app.RECORDED
import org.medproof.app.Renewal
import org.medproof.app.Screen
import org.medproof.app.Words
import org.medproof.app.leaflet.LeafletNews
import org.medproof.app.leaflet.LeafletRenewal
import org.medproof.app.leaflet.products
import org.medproof.app.shown

/** The packs that a person keeps. They are checked whenever the list is opened, and only that check makes one green. */
class MyMedicines : Screen() {
    private var doneLabel: String? = null
    private var renewal: Renewal? = null
    private var leaflets: LeafletRenewal? = null
    private val confirmed = mutableSetOf<String>()

    override fun title(words: Words) = words["cabinetTitle"]

    override fun draw(page: Page, app: App): Unit = page.run {
        title(words["cabinetTitle"])
        val packs = app.cabinet.all()
        text(words[if (packs.isEmpty()) "cabinetEmpty" else "cabinetIntro"])
        told((if (renewal != null) "checking" else doneLabel)?.let { words[it] }.orEmpty())
        if (packs.any { it.news != null }) plain(words["newsSeen"]) { see(app, packs) }
        if (packs.isNotEmpty()) main(words["cabinetAll"]) { recheck(app) }
        packs.forEach { pack -> card(app, pack) }
        if (packs.isNotEmpty()) hint(words["app.daily"])
    }

    override fun resume(app: App) = recheck(app)

    override fun pause() {
        renewal?.cancel()
        leaflets?.cancel()
        renewal = null
        confirmed.clear()
    }

    private fun Page.card(app: App, pack: KeptPack) {
        val now = System.currentTimeMillis()
        val code = pack.status(now, pack.id in confirmed)
        val status = words.say(code)
        val title = when {
            pack.isDenied && !pack.isBad -> words["holderStop", "cause" to words["causeCopied"]]
            code == "freshness.stale" && renewal != null -> words["checking"]
            code == "question.got-it-then" -> words["cabinetAskDay", "day" to pack.dispensedDay?.let { words.day(it.toUInt()) }.orEmpty()]
            status.severity == "ok" && RECORDED in pack.reasons -> words["noRecallRecorded"]
            status.severity == "ok" -> words["noRecall"]
            else -> status.title
        }
        tile {
            headed(status.severity) {
                heading(pack.name(words), 21f, 0)
                text(title, colour = colours.tone(status.severity)).typeface = Typeface.DEFAULT_BOLD
                if (RECALL_REPORTED in pack.reasons) text(words.say(RECALL_REPORTED).title)
                for (reason in pack.reasons) if (reason.startsWith("recall.reason.")) text(words.say(reason).title)
                if (status.severity == "ok" && RECORDED in pack.reasons) text(words["manufacturerAbsent"])
                if (RECORDED in pack.reasons) text(words.say(RECORDED).title)
                pack.news?.let { text(words[it.label, "medicine" to pack.name(words)]) }
            }
            pack.leafletNews(words)?.let { notice(it, colours.tone(if (pack.leaflet?.news == LeafletNews.SAFETY) "warn" else "note")) }
            val expiry = pack.expiryDay?.let { words.day(it.toUInt()) }
            pairs(listOfNotNull(
                pack.serial?.let { words["codeSerial"] to shown(it) },
                pack.lot?.let { words["codeLot"] to shown(it) },
                expiry?.let { words["codeExpiry"] to it },
            ))
            register(app.medproof(pack.network).network)
            val ageMs = now - pack.checkedMs
            hint(if (ageMs < 60_000) words["cabinetJustChecked"] else words["cabinetChecked", "age" to words.messages.age(ageMs.toULong())])
            // A screen reader says whose button it is.
            plain(words["cabinetOpen"]) { app.go(Answer(pack.toPack())) }
                .contentDescription = "${words["cabinetOpen"]}: ${pack.name(words)}"
            if (pack.products.isNotEmpty()) {
                plain(words["readLeaflet"]) { app.go(LeafletScreen(pack)) }.contentDescription = "${words["readLeaflet"]}: ${pack.name(words)}"
            }
            link(words["cabinetRemove"]) { remove(app, pack) }.contentDescription = "${words["cabinetRemove"]}: ${pack.name(words)}"
        }
    }

    private fun see(app: App, packs: List<KeptPack>) {
        packs.forEach { pack -> app.cabinet.change(pack.id) { it.copy(news = null) } }
        app.withdrawNotices()
        redraw()
    }

    private fun remove(app: App, pack: KeptPack) {
        app.cabinet.remove(pack.id)
        doneLabel = "cabinetRemoved"
        redraw()
    }

    private fun recheck(app: App) {
        pause()
        val onConfirmed = { id: String ->
            confirmed += id
            redraw()
        }
        renewal = Renewal({ app.medproof(it) }, app.cabinet, onConfirmed = onConfirmed) { isComplete ->
            leaflets = LeafletRenewal(renewal?.reachable.orEmpty(), { app.medproof(it) }, app.cabinet, app.words.edition, { redraw() })
            leaflets?.run()
            renewal = null
            doneLabel = if (isComplete) null else "app.unconfirmed"
            redraw()
        }
        redraw()
        renewal?.go()
    }
}
