package org.medproof.app

import org.json.JSONArray
import org.json.JSONObject
import org.medproof.Outcome
import org.medproof.Purpose
import org.medproof.Reading
import org.medproof.app.answer.dispensedDayOf
import org.medproof.app.leaflet.SavedLeaflet
import java.util.Base64

/** What became of a kept pack while nobody looked, and the label that says so. */
enum class News(val label: String) {
    RECALLED("newsRecalled"),
    BAD("newsBad"),
    ENDED("newsEnded"),
    SOON("app.newsSoon"),
}

/** A pack that a person keeps: what it is, what is known about it, and the proof, to be judged again without a connection. */
data class KeptPack(
    val id: String,
    /** A code with the reading that counts and no other. */
    val code: String,
    val purpose: Purpose,
    val product: String?,
    val serial: String?,
    val lot: String?,
    val expiryDay: Long?,
    val overall: String,
    val reasons: List<String>,
    /** The moment that the answer is about, and when nodes were last asked, in ms since 1970. */
    val timeMs: Long,
    val checkedMs: Long,
    val proof: ByteArray,
    val medicine: Medicine?,
    /** What a person has not seen yet. */
    val news: News? = null,
    /** Whether somebody was told that it expires soon. */
    val isSoonTold: Boolean = false,
    /** Who recalled its batch or medicine, when and why: for when no node answers. */
    val recall: Recall? = null,
    /** The register that it was checked with. */
    val network: String = "",
    /** The day on which its holder must have got it for a good verdict to hold, and the day that they confirmed. */
    val dispensedDay: Long? = null,
    val confirmedDay: Long? = null,
    /** True if its holder did not get it on that day. [Cabinet] stores this separately, also for packs that are not kept. */
    val isDenied: Boolean = false,
    /** Null until a node has proved its leaflet, or that it has none. */
    val leaflet: SavedLeaflet? = null,
) {
    val isBad get() = overall == "do-not-use"

    /** True if the last verdict or the holder's own reply forbids using the pack. */
    val isUnusable get() = isBad || isDenied
    private val isRecalled get() = reasons.any { it.startsWith("state.recalled") || it.startsWith("state.withdrawn") }

    /** The medicine, or else its number. */
    fun name(words: Words): String = medicine?.inWords(words) ?: "${words["codeProduct"]} ${product ?: "–"}"

    /** Returns the announcement of a leaflet change that its owner has not opened yet. */
    fun leafletNews(words: Words): String? = leaflet?.news?.let { words[it.label, "medicine" to name(words)] }

    /** Returns the pack to check again. */
    fun toPack(): Pack = Pack(code, isCompared = true, purpose = purpose, network = network)

    /** Days until the last day of use; negative if that is over. */
    fun daysLeft(nowMs: Long): Long? = expiryDay?.let { it - nowMs / DAY_MS }

    /** Returns the message code to show. Good news needs `isConfirmed`, a node's answer just now; bad news counts at any age. */
    fun status(nowMs: Long, isConfirmed: Boolean = false): String = when {
        isUnusable || (daysLeft(nowMs) ?: 0) < 0 -> "overall.do-not-use.holder"
        isConfirmed && dispensedDay != null && dispensedDay != confirmedDay -> "question.got-it-then"
        isConfirmed || (overall != "ok" && nowMs - timeMs in 0..DAY_MS) -> "overall.$overall.${purpose.name.lowercase()}"
        else -> "freshness.stale"
    }

    /** Returns true if a node proved the answer and it is bad news or at least as new as the kept one. */
    fun isRenewedBy(answer: Outcome.Answered): Boolean = answer.node != null && answer.verdict.run {
        overall == "do-not-use" || (overall in setOf("ok", "warn", "unknown") && (axes.timeMs?.toLong() ?: -1) >= timeMs)
    }

    /** What it is after another answer about it. An answer that no node gave, or that tells nothing, changes nothing. */
    fun renewed(answer: Outcome.Answered, nowMs: Long): KeptPack {
        val (overall, reasons, axes) = answer.verdict
        if (!isRenewedBy(answer)) return this
        val now = copy(
            overall = overall,
            reasons = reasons,
            expiryDay = axes.expiryDay?.toLong() ?: expiryDay,
            timeMs = axes.timeMs?.toLong() ?: timeMs,
            checkedMs = nowMs,
            dispensedDay = dispensedDayOf(answer.verdict, purpose),
            proof = answer.proof ?: proof,
        )
        return now.copy(news = now.newsAfter(this) ?: news)
    }

    /** As it is once somebody has to know that it expires soon; the same if nobody has. */
    fun warned(nowMs: Long): KeptPack {
        val isSoon = !isBad && !isSoonTold && (daysLeft(nowMs) ?: return this) in 0L..SOON_DAYS
        return if (isSoon) copy(news = News.SOON, isSoonTold = true) else this
    }

    private fun newsAfter(before: KeptPack): News? = when {
        isRecalled && !before.isRecalled -> News.RECALLED
        isBad && !before.isBad -> News.BAD
        before.isBad && overall == "ok" -> News.ENDED
        else -> null
    }

    fun toJson(): String = JSONObject().run {
        put("id", id).put("code", code).put("purpose", purpose.name).put("product", product).put("serial", serial).put("lot", lot)
        put("expiryDay", expiryDay).put("overall", overall).put("reasons", JSONArray(reasons)).put("timeMs", timeMs)
        put("checkedMs", checkedMs).put("proof", Base64.getEncoder().encodeToString(proof)).put("news", news?.name).put("isSoonTold", isSoonTold)
        medicine?.run { put("medicine", JSONArray(listOf(english, chinese, strength, packSize))) }
        put("recall", recall?.toJson()).put("network", network).put("dispensedDay", dispensedDay).put("confirmedDay", confirmedDay)
        put("leaflet", leaflet?.toJson())
        toString()
    }

    companion object {
        /** Builds the saved form of an answer, or null if nothing was proved. `answer` is for [Pack.keptPurpose]. */
        fun of(pack: Pack, answer: Outcome.Answered, medicine: Medicine?, recall: Recall?, network: String, nowMs: Long): KeptPack? {
            val (overall, reasons, axes) = answer.verdict
            val reading = answer.reading ?: return null
            val proof = answer.proof ?: return null
            if (overall == "cannot-tell") return null
            return KeptPack(
                id(reading, network), answer.code ?: pack.scan, pack.keptPurpose,
                reading.products.firstOrNull() ?: reading.sscc, reading.serial, axes.lotLedger ?: reading.lot,
                axes.expiryDay?.toLong() ?: reading.expiryDay?.toLong(), overall, reasons,
                axes.timeMs?.toLong() ?: 0, nowMs, proof, medicine, recall = recall, network = network,
                dispensedDay = dispensedDayOf(answer.verdict, pack.keptPurpose), confirmedDay = pack.confirmedDay,
            )
        }

        /** The same pack has one name for each register, whatever else stood in its code. */
        fun id(reading: Reading, network: String = ""): String = reading.run {
            val id = listOf(sscc ?: products.firstOrNull().orEmpty(), serial.orEmpty(), if (serial == null) lot.orEmpty() else "").joinToString(" ")
            if (network.isEmpty()) id else "$network $id"
        }

        fun fromJson(text: String): KeptPack = JSONObject(text).run {
            fun text(name: String) = if (isNull(name)) null else getString(name)
            fun day(name: String) = if (isNull(name)) null else getLong(name)
            fun list(name: String) = optJSONArray(name)?.let { array -> List(array.length(), array::getString) }
            KeptPack(
                getString("id"), getString("code"), Purpose.valueOf(getString("purpose")), text("product"), text("serial"), text("lot"),
                day("expiryDay"), getString("overall"), list("reasons").orEmpty(),
                getLong("timeMs"), getLong("checkedMs"), Base64.getDecoder().decode(getString("proof")),
                list("medicine")?.let { (english, chinese, strength, packSize) -> Medicine(english, chinese, strength, packSize) },
                text("news")?.let(News::valueOf), optBoolean("isSoonTold"), optJSONObject("recall")?.let(Recall::fromJson),
                optString("network"), day("dispensedDay"), day("confirmedDay"),
                leaflet = optJSONObject("leaflet")?.let(SavedLeaflet::fromJson),
            )
        }

        private const val SOON_DAYS = 30L
    }
}
