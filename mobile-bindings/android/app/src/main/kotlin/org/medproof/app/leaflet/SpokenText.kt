package org.medproof.app.leaflet

import android.text.style.SubscriptSpan
import android.text.style.SuperscriptSpan
import java.text.BreakIterator
import java.text.Normalizer
import java.util.Locale

/** Returns the words to read aloud. Raised and lowered text is set apart, so that 10⁹ is never read as 109. */
internal fun spokenText(block: TextBlock, locale: Locale): String {
    val raised = { text: String -> " ${SUPERSCRIPT_WORDS[locale.language] ?: "^"} $text, " }
    val spoken = StringBuilder(if (block.marker == BULLET || block.marker.isEmpty()) "" else "${block.marker}, ")
    val text = block.text
    var start = 0
    while (start < text.length) {
        val end = SCRIPTS.minOf { text.nextSpanTransition(start, text.length, it) }
        val part = text.substring(start, end)
        val (isRaised, isLowered) = SCRIPTS.map { text.getSpans(start, end, it).isNotEmpty() }
        when {
            isRaised && part.any(Char::isDigit) -> spoken.append(raised(part))
            isRaised || isLowered -> spoken.append(" $part ")
            else -> spoken.append(part)
        }
        start = end
    }
    return RAISED_DIGITS.replace(spoken) { raised(Normalizer.normalize(it.value, Normalizer.Form.NFKC)) }
}

/** True if the text has a superscript or subscript. */
internal val TextBlock.hasScripts: Boolean get() = SCRIPTS.any { text.getSpans(0, text.length, it).isNotEmpty() }

/** Splits a text into parts that a speech engine accepts, between sentences if possible. */
internal fun speechParts(text: String, locale: Locale): List<String> = buildList {
    var start = 0
    while (text.length - start > MAX_SPEECH_LENGTH) {
        val limit = start + MAX_SPEECH_LENGTH
        val boundaries = listOf(BreakIterator.getSentenceInstance(locale), BreakIterator.getLineInstance(locale))
        val end = boundaries.map { it.apply { setText(text) }.preceding(limit) }.find { it > start } ?: limit
        add(text.substring(start, end))
        start = end
    }
    add(text.substring(start))
}.filter(String::isNotBlank)

/** Android refuses more than 4,000 characters. */
private const val MAX_SPEECH_LENGTH = 1_000
private val SCRIPTS = listOf(SuperscriptSpan::class.java, SubscriptSpan::class.java)
private val RAISED_DIGITS = Regex("[⁺⁻]?[⁰¹²³⁴-⁹]+")

/** The word for raised text. It may be a power or a footnote, so the word names neither. */
private val SUPERSCRIPT_WORDS = mapOf(
    "en" to "superscript",
    "zh" to "上标",
    "de" to "hochgestellt",
    "es" to "superíndice",
    "fr" to "exposant",
    "it" to "apice",
    "ja" to "上付き",
    "pt" to "sobrescrito",
)
