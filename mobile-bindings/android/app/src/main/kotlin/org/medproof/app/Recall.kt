package org.medproof.app

import android.graphics.Typeface
import android.text.SpannableString
import android.text.Spanned
import android.text.style.StyleSpan
import org.json.JSONObject
import org.medproof.Recalled
import org.medproof.Verdict

/** The order that recalled a batch or medicine, as it was proved. */
data class Recall(val kind: Int, val day: Long, val role: Int, val severity: Int, val reason: Int, val english: String, val chinese: String) {
    constructor(order: Recalled) : this(
        order.kind.toInt(), order.day.toLong(), order.role.toInt(), order.severity.toInt(), order.reason.toInt(),
        order.sender?.nameEn.orEmpty(), order.sender?.nameZh.orEmpty(),
    )

    /** Describes the danger in bold and the reason, as far as they were stated, then who ordered it and when. */
    fun inWords(words: Words): CharSequence {
        val name = words.name(english, chinese).ifEmpty { (words.messages.message("role.$role") ?: words.say("role.other")).title }
        val ordered = words.say("event-kind.$kind", mapOf("name" to name, "day" to words.day(day.toUInt()))).detail
        val (danger, why) = listOf("recall.severity.$severity", "recall.reason.$reason").map { words.messages.message(it)?.title }
        return SpannableString(listOfNotNull(danger, why, ordered).joinToString("\n")).apply {
            if (danger != null) setSpan(StyleSpan(Typeface.BOLD), 0, danger.length, Spanned.SPAN_EXCLUSIVE_EXCLUSIVE)
        }
    }

    fun toJson(): JSONObject = JSONObject().put("kind", kind).put("day", day).put("role", role).put("severity", severity)
        .put("reason", reason).put("english", english).put("chinese", chinese)

    companion object {
        fun fromJson(json: JSONObject) = json.run {
            Recall(getInt("kind"), getLong("day"), getInt("role"), getInt("severity"), getInt("reason"), getString("english"), getString("chinese"))
        }

        /** Whether a pack's batch or medicine is recalled or withdrawn: then there is such an order. */
        fun isOrdered(verdict: Verdict): Boolean = verdict.axes.states.run { isOrdered(lot) || isOrdered(product) }

        /** The same for the state of one of them. */
        fun isOrdered(state: UByte?): Boolean = state?.toInt() in setOf(WITHDRAWN, RECALLED)

        private const val WITHDRAWN = 9
        private const val RECALLED = 10
    }
}
