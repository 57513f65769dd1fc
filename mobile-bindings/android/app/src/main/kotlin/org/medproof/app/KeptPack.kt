package org.medproof.app

import org.json.JSONObject
import org.medproof.Assessment
import org.medproof.Change
import org.medproof.ClientException
import org.medproof.ProofSource
import org.medproof.Purpose
import org.medproof.Reading
import org.medproof.RecallKind
import org.medproof.Replies
import org.medproof.SavedVerdict
import org.medproof.ScannedItem
import org.medproof.Stored
import org.medproof.Tone
import org.medproof.app.answer.assess
import org.medproof.app.answer.nameOf
import org.medproof.app.leaflet.SavedLeaflet
import org.medproof.importSaved
import org.medproof.stored
import java.util.Base64

/** What became of a kept pack while nobody looked, and the label that says so. */
enum class News(val label: String) {
    RECALLED("newsRecalled"),
    BAD("newsBad"),
    ENDED("newsEnded"),
    SOON("app.newsSoon"),
}

/** A saved medicine: core's facts about it, its owner's replies, and the proof for other codes of the same pack. */
data class KeptPack(
    val id: String,
    /** [Cabinet] stores `replies.denied` separately, also for packs that are not saved. */
    val stored: Stored,
    val proof: ByteArray?,
    /** The register that it was checked with. */
    val network: String = "",
    /** What a person has not seen yet. */
    val news: News? = null,
    /** Whether somebody was told that it expires soon. */
    val isSoonTold: Boolean = false,
    /** Null until a node has proved its leaflet, or that it has none. */
    val leaflet: SavedLeaflet? = null,
    val released: ReleasedDetails? = null,
) {
    /** The identifiers, which are the same in every language. */
    val item: ScannedItem? get() = org.medproof.assess(stored.facts, stored.replies, "en", Clock.nowMs().toULong()).item

    /** The medicine, or else its number. */
    fun name(words: Words): String = words.nameOf(words.assess(stored), released)

    /** Returns the announcement of a change that its owner has not seen yet. */
    fun announcement(words: Words): String? {
        val label = news?.label ?: return null
        val answer = words.assess(stored)
        // A withdrawal, a hospital's report, or the recall of some batch of a saved product, must not read as the recall of this pack.
        val isOnlyWarning = news == News.BAD && answer.tone == Tone.WARN
        if (isOnlyWarning || (news == News.RECALLED && answer.recall?.kind != RecallKind.RECALLED)) {
            return words["app.newsOther", "medicine" to name(words), "headline" to answer.headline]
        }
        return words[label, "medicine" to name(words)]
    }

    /** Returns the announcement of a leaflet change that its owner has not opened yet. */
    fun leafletNews(words: Words): String? = leaflet?.news?.let { words[it.label, "medicine" to name(words)] }

    /** Returns the pack to check again. */
    fun toPack(): Pack = Pack(stored.scan, stored.replies, network = network)

    fun withReplies(change: Replies.() -> Replies): KeptPack = copy(stored = stored.copy(replies = stored.replies.change()))

    /** Takes the result of a check that began with this pack's facts. An approaching expiry is announced once, after other news. */
    fun renewed(answer: Assessment, change: Change?): KeptPack {
        val unseen = when (change) {
            Change.RECALLED -> News.RECALLED
            Change.BLOCKED -> News.BAD
            Change.LIFTED -> News.ENDED
            null -> news
        }
        val renewed = copy(stored = stored.copy(scan = answer.scan, facts = answer.facts), news = unseen)
        val isSoon = unseen == null && !isSoonTold && answer.tone != Tone.BAD && answer.item?.expiresSoon == true
        return if (isSoon) renewed.copy(news = News.SOON, isSoonTold = true) else renewed
    }

    fun toJson(): String = JSONObject().run {
        put("id", id).put("code", stored.scan).put("facts", stored.facts).put("network", network)
        put("purpose", stored.replies.purpose?.name).put("confirmedDate", stored.replies.confirmedDate)
        put("proof", proof?.let(Base64.getEncoder()::encodeToString)).put("news", news?.name).put("isSoonTold", isSoonTold)
        put("leaflet", leaflet?.toJson())
        released?.writeTo(this)
        toString()
    }

    companion object {
        /** Builds the saved form of an answer, or null if nothing was proved. */
        fun of(answer: Assessment, proof: ByteArray?, network: String): KeptPack? {
            val item = answer.item?.takeIf { answer.source != ProofSource.UNPROVED } ?: return null
            return KeptPack(id(item.id, network), answer.stored, proof, network).withReplies { copy(saved = true) }
        }

        /** The same pack has one name for each register, whatever else stood in its code. */
        fun id(itemId: String, network: String): String = if (network.isEmpty()) itemId else "$network $itemId"

        /** Returns the id of a reading that has not been checked yet. */
        fun id(reading: Reading, network: String = ""): String = reading.run {
            id("${sscc ?: products.firstOrNull().orEmpty()} ${serial.orEmpty()} ${lot.takeIf { serial == null }.orEmpty()}", network)
        }

        fun fromJson(text: String): KeptPack = JSONObject(text).run {
            fun text(name: String) = if (isNull(name)) null else getString(name)
            val replies = Replies(text("purpose")?.let(Purpose::valueOf), text("confirmedDate"), saved = true)
            KeptPack(
                id = getString("id"),
                stored = text("facts")?.let { readable(Stored(getString("code"), it, replies)) } ?: importReleased(this),
                proof = text("proof")?.let(Base64.getDecoder()::decode),
                network = optString("network"),
                news = text("news")?.let(News::valueOf),
                isSoonTold = optBoolean("isSoonTold"),
                leaflet = optJSONObject("leaflet")?.let(SavedLeaflet::fromJson),
                released = ReleasedDetails(this).takeIf { has("medicine") || has("recall") },
            )
        }

        /** Replaces damaged facts with none, so that the medicine stays in the list and is checked again. */
        private fun readable(stored: Stored): Stored = try {
            stored.also { org.medproof.assess(it.facts, it.replies, "en", 0u) }
        } catch (_: ClientException) {
            val facts = importSaved(SavedVerdict(stored.scan, "cannot-tell", emptyList(), null, null, null, null))
            Stored(stored.scan, facts, stored.replies.copy(confirmedDate = null))
        }
    }
}
