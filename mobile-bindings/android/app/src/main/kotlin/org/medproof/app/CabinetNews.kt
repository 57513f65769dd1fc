package org.medproof.app

import org.medproof.Assessment
import org.medproof.Tone
import org.medproof.app.answer.advice
import org.medproof.app.answer.assessMany
import org.medproof.app.answer.nameOf

/** The start screen's notice about the saved medicines. */
data class CabinetNews(val lines: List<String>, val unusableCount: Int, val lifted: List<String>)

/** Lists unseen changes, the most urgent first. A recall or a red answer stays listed after it was seen. */
fun cabinetNews(words: Words, packs: List<KeptPack>): CabinetNews {
    val overview = words.assessMany(packs.map { it.stored })
    val lines = overview.order.map(UInt::toInt).mapNotNull { index ->
        val answer = overview.answers[index]
        val warning = words["app.newsOther", "medicine" to words.nameOf(answer, packs[index].released), "headline" to answer.headline]
        packs[index].takeIf { it.news != News.ENDED }?.announcement(words) ?: warning.takeIf { answer.isAlarming }
    }
    val mostUrgent = overview.order.firstOrNull()?.let { overview.answers[it.toInt()] }
    val advice = mostUrgent?.takeIf { it.isAlarming }?.advice.orEmpty()
    val leaflets = packs.mapNotNull { it.leafletNews(words) }
    val lifted = packs.filterIndexed { index, pack -> pack.news == News.ENDED && !overview.answers[index].isAlarming }
        .mapNotNull { it.announcement(words) }
    return CabinetNews((lines + advice + leaflets).distinct(), overview.answers.count { it.tone == Tone.BAD }, lifted.distinct())
}

private val Assessment.isAlarming
    get() = tone == Tone.BAD || (tone == Tone.WARN && (recall != null || recalledBatches.isNotEmpty() || code in NOTICE_CODES))

/** The warnings about a notice that name no single recalled batch. */
private val NOTICE_CODES =
    setOf("answer.listed", "answer.hold-reported", "answer.expiry-reported", "answer.report-dismissed", "answer.report-ended")
