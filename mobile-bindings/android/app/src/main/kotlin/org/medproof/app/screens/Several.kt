package org.medproof.app.screens

import android.widget.TextView
import org.medproof.Many
import org.medproof.Purpose
import org.medproof.app.App
import org.medproof.app.KeptPack
import org.medproof.app.Medicine
import org.medproof.app.Pack
import org.medproof.app.Page
import org.medproof.app.RECORDED
import org.medproof.app.Screen
import org.medproof.app.Words
import org.medproof.app.answer.CheckTime
import org.medproof.app.answer.Facts
import org.medproof.app.answer.Failed
import org.medproof.app.answer.Summary
import org.medproof.app.answer.literalReading
import org.medproof.app.answer.mayBeTypo
import org.medproof.app.answer.proofLine
import org.medproof.app.answer.purposeQuestion
import org.medproof.app.answer.purposeRow
import org.medproof.app.answer.summarize
import org.medproof.app.answer.verdictPanel
import org.medproof.app.shown

/** The answers about several packs from one proof, the most urgent first. `typed` are the codes that were entered by hand. */
class Several(private val scans: List<String>, private val typed: Set<String> = emptySet()) : Screen() {
    private class Checked(val results: Map<Purpose, Many>, val failure: Failed) {
        val time = CheckTime()
    }

    private class Item(val scan: String, val facts: Facts, val summary: Summary) {
        val product: String? get() = facts.reading?.products?.firstOrNull()
    }

    private var isChecking = false
    private var checked: Checked? = null
    private var purpose: Purpose? = null
    private val readings by lazy { scans.map(::literalReading) }
    private val medicines = mutableMapOf<String, Medicine?>()
    private val nameViews = mutableListOf<Pair<String, TextView>>()

    override fun title(words: Words) = words["severalTitle"]

    override fun draw(page: Page, app: App): Unit = page.run {
        val checked = checked
        if (checked == null) {
            title(words["severalTitle"])
            told(words["checking"])
            return check(app)
        }
        nameViews.clear()
        val items = itemsOf(words, app, checked).sortedBy { URGENCY.indexOf(it.summary.tone) }
        verdictPanel(overview(words, items)) {
            if (items.any { it.facts.verdict?.axes?.trust == "quorum" }) proofLine(checked.time)
        }
        if (items.any { it.facts.isUndecided && it.summary.tone == "note" }) purposeQuestion(::choose)
        if (items.any { it.facts.differs(Purpose.entries) }) menu { purposeRow(purpose, ::choose) }
        checked.results[Purpose.HOLDER]?.contents?.forEach {
            notice(
                words[
                    if (it.complete) "severalComplete" else "severalIncomplete", "sscc" to it.sscc, "seen" to it.seen, "count" to
                        it.children,
                ],
            )
        }
        list(app, items)
        hint(words.say("not-proved.copy").title)
        register(app.medproof.network)
        plain(words["recheck"], ::checkAgain)
        plain(words["again"]) { app.home() }
    }

    override fun resume(app: App) {
        if (checked?.time?.isStale == true) checkAgain()
    }

    private fun itemsOf(words: Words, app: App, checked: Checked): List<Item> {
        val ids = readings.map { reading ->
            reading?.takeIf { (it.serial ?: it.sscc) != null }?.let { KeptPack.id(it, app.medproof.network.id) }
        }
        val counts = ids.filterNotNull().groupingBy { it }.eachCount()
        val now = System.currentTimeMillis()
        return scans.mapIndexed { index, scan ->
            val verdicts = checked.results.mapValues { it.value.verdicts[index] }
            val isDenied = ids[index]?.let(app.cabinet::isDenied) == true
            val facts = Facts(verdicts, readings[index], isCurrent = true, checked.failure, purpose, isDenied = isDenied)
            val isTypo = !isDenied && facts.verdict?.run { "identifier.typed" in reasons || (scan in typed && mayBeTypo(this)) } == true
            val summary = if (isTypo) typo(words, facts) else summarize(words, facts, now)
            Item(scan, facts, if ((counts[ids[index]] ?: 1) > 1) repeated(words, summary) else summary)
        }
    }

    private fun typo(words: Words, facts: Facts): Summary {
        val detail = if (facts.verdict?.axes?.identifier == "registered") "confirmMismatch" else "severalTyped"
        return Summary("warn", words["confirmTitle"], listOf(words[detail]))
    }

    private fun repeated(words: Words, summary: Summary): Summary =
        if (summary.tone == "bad") summary.copy(lines = summary.lines + words["severalTwice"]) else Summary("warn", words["severalTwice"])

    private fun overview(words: Words, items: List<Item>): Summary {
        val problems = items.count { it.summary.tone != "ok" && it.summary.tone != "note" }
        val worst = items.first().summary.tone
        val label = when {
            problems > 1 -> "severalAttention"
            problems == 1 -> "severalAttentionOne"
            worst == "ok" -> "severalAllGood"
            else -> "severalChecked"
        }
        val open = items.filter { it.summary.tone == "note" }
        val line = if (open.any { it.facts.isUndecided }) "severalUndecided" else "severalCompareDays".takeIf { open.isNotEmpty() }
        return Summary(worst, words[label, "problems" to problems, "count" to items.size], listOfNotNull(line?.let { words[it] }))
    }

    /** Lists each pack that needs a look, then one row for each medicine whose packs have no problem. */
    private fun Page.list(app: App, items: List<Item>) {
        val (good, listed) = items.partition { it.summary.tone == "ok" }
        for (item in listed.take(MAX_ROWS)) {
            packRow(app, item, item.summary) {
                item.facts.reading?.run { serial ?: sscc }?.let { hint(shown(it)) }
                val pack = Pack(item.scan, listOf(item.scan, "", "").takeIf { item.scan in typed }, purpose = purpose)
                link(words["cabinetOpen"]) { app.go(Answer(pack)) }.contentDescription = "${words["cabinetOpen"]}: ${shown(item.scan)}"
            }
        }
        if (listed.size > MAX_ROWS) text(words["severalMore", "count" to listed.size - MAX_ROWS])
        for (group in good.groupBy { it.product }.values.take(MAX_ROWS)) {
            val isRecorded = group.any { RECORDED in it.facts.verdict?.reasons.orEmpty() }
            val source = if (isRecorded) listOf(words.say(RECORDED).title) else emptyList()
            packRow(app, group.first(), Summary("ok", words["severalGood", "count" to group.size], source)) {}
        }
    }

    private fun Page.packRow(app: App, item: Item, summary: Summary, more: Page.() -> Unit) = tile {
        headed(summary.tone) {
            val product = item.product
            val fallback = when {
                product != null -> "${words["codeProduct"]} ${shown(product.substringAfter(':'))}"
                item.facts.reading?.sscc != null -> words["codeUnit"]
                else -> shown(item.scan)
            }
            val name = heading(medicines[product]?.inWords(words) ?: fallback, above = 0)
            if (product != null && item.facts.verdict != null) loadName(app, words, product, name)
            strong(summary.headline).setTextColor(colours.tone(summary.tone))
            summary.lines.forEach { text(it, 16f, colours.soft, 2) }
            more()
        }
    }

    /** Replaces the product code in `view` once the name is proved. */
    private fun loadName(app: App, words: Words, product: String, view: TextView) {
        nameViews += product to view
        if (product in medicines || medicines.size >= MAX_NAME_REQUESTS) return
        medicines[product] = null
        app.medproof.ask({ product(product) }) { info ->
            val medicine = Medicine(info.getOrNull() ?: return@ask)
            medicines[product] = medicine
            val name = medicine.inWords(words) ?: return@ask
            nameViews.filter { it.first == product }.forEach { it.second.text = name }
        }
    }

    private fun choose(chosen: Purpose) {
        purpose = chosen
        if (checked?.time?.isStale == true) checkAgain() else redraw(fromTop = true)
    }

    private fun checkAgain() {
        checked = null
        medicines.values.removeAll { it == null }
        redraw(fromTop = true)
    }

    private fun check(app: App) {
        if (isChecking) return
        isChecking = true
        app.medproof.ask({ checkMany(scans) }) { result ->
            isChecking = false
            checked = Checked(result.getOrDefault(emptyMap()), if (result.isSuccess) Failed.NO_ANSWER else Failed.NO_START)
            redraw()
        }
    }
}

private val URGENCY = listOf("bad", "warn", "unknown", "cannot-tell", "note", "ok")
private const val MAX_ROWS = 100
private const val MAX_NAME_REQUESTS = 50
