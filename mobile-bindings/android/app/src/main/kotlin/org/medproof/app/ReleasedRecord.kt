package org.medproof.app

import org.json.JSONObject
import org.medproof.Assessment
import org.medproof.Purpose
import org.medproof.RecallKind
import org.medproof.Replies
import org.medproof.SavedVerdict
import org.medproof.Stored
import org.medproof.importSaved
import org.medproof.printable
import java.time.LocalDate

/** Converts the verdict in a record of the released app, which stored no facts. */
internal fun importReleased(record: JSONObject): Stored {
    val day = { name: String -> if (record.isNull(name)) null else record.getLong(name) }
    val verdict = SavedVerdict(
        scan = record.getString("code"),
        overall = record.getString("overall"),
        reasons = record.optJSONArray("reasons")?.run { List(length(), ::getString) }.orEmpty(),
        lot = if (record.isNull("lot")) null else record.getString("lot"),
        expiryDay = day("expiryDay")?.toUInt(),
        dispensedDay = day("dispensedDay")?.toUInt(),
        timeMs = record.getLong("timeMs").toULong(),
    )
    val confirmedDate = day("confirmedDay")?.let { LocalDate.ofEpochDay(it).toString() }
    return Stored(verdict.scan, importSaved(verdict), Replies(Purpose.valueOf(record.getString("purpose")), confirmedDate, saved = true))
}

/** The names and the recall order in a record of the released app. They are shown until a node proves them again. */
class ReleasedDetails(record: JSONObject) {
    private val medicine = record.optJSONArray("medicine")
    private val order = record.optJSONObject("recall")

    fun name(words: Words): String? {
        val (english, chinese, strength, packSize) = List(4) { printable(medicine?.optString(it).orEmpty()) }
        val name = words.name(english, chinese).ifEmpty { return null }
        return listOf("$name $strength".trim(), packSize).filter(String::isNotEmpty).joinToString(" × ")
    }

    /** Returns the lines about the order, if the recall still holds and `answer` lacks them. */
    fun recallLines(words: Words, answer: Assessment): List<String> {
        val recall = answer.recall
        if (order == null || recall == null || recall.date != null || recall.kind == RecallKind.REPORTED) return emptyList()
        val title = { code: String, field: String -> words.messages.message("$code.${order.optInt(field)}")?.title }
        val name = words.name(order.optString("english"), order.optString("chinese")).ifEmpty { title("role", "role") }
        val values = mapOf("name" to (name ?: words.say("role.other").title), "day" to words.day(order.optInt("day").toUInt()))
        val ordered = words.say("event-kind.${order.optInt("kind")}", values).detail
        val lines = listOfNotNull(title("recall.severity", "severity"), title("recall.reason", "reason"), ordered)
        return lines.filter { line -> answer.lines.none { it.startsWith(line) } }
    }

    fun writeTo(record: JSONObject): JSONObject = record.put("medicine", medicine).put("recall", order)
}
