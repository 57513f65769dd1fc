package org.medproof.app.leaflet

import android.graphics.Color
import android.text.Spannable
import android.text.Spanned
import android.text.style.BackgroundColorSpan
import android.text.style.ForegroundColorSpan
import android.text.style.UnderlineSpan
import java.text.Normalizer

/** A search in a leaflet's text. It ignores case, accents, character width and soft hyphens. */
internal class LeafletSearch(blocks: List<Block>) {
    /** A range of `text`, which is in the leaflet's block number `blockIndex`. */
    class Match(val blockIndex: Int, val text: TextBlock, val range: IntRange)

    private val texts by lazy { blocks.flatMapIndexed { index, block -> block.texts().map { Triple(index, it, FoldedText(it.text)) } } }
    private var matchesByText = emptyMap<TextBlock, List<Match>>()
    var query = ""
        private set
    var matches = emptyList<Match>()
        private set
    var index = 0
        private set
    val current: Match? get() = matches.getOrNull(index)

    /** Finds all matches and selects the first. */
    fun find(typed: String) {
        val wanted = FoldedText(typed).value.trim()
        query = typed
        index = 0
        matches =
            if (wanted.isEmpty()) emptyList() else texts.flatMap { (at, text, folded) -> folded.find(wanted).map { Match(at, text, it) } }
        matchesByText = matches.groupBy { it.text }
    }

    /** Selects a later or earlier match, wrapping around. */
    fun move(step: Int) {
        if (matches.isNotEmpty()) index = (index + step).mod(matches.size)
    }

    /** Marks the matches in `copy`, which has the text of `block`. */
    fun highlight(block: TextBlock, copy: Spannable) {
        for (match in matchesByText[block].orEmpty()) {
            val marks = if (match === current) listOf(BackgroundColorSpan(ORANGE), UnderlineSpan()) else listOf(BackgroundColorSpan(YELLOW))
            for (span in marks + ForegroundColorSpan(Color.BLACK)) {
                copy.setSpan(span, match.range.first, match.range.last + 1, Spanned.SPAN_EXCLUSIVE_EXCLUSIVE)
            }
        }
    }
}

/** Normalized text, with each character's offset in the original. */
private class FoldedText(original: CharSequence) {
    val value: String
    private val offsets: IntArray

    init {
        val parts = original.map(::fold)
        value = parts.joinToString("")
        offsets = parts.flatMapIndexed { offset, part -> part.map { offset } }.toIntArray()
    }

    fun find(wanted: String): List<IntRange> = generateSequence(value.indexOf(wanted)) { value.indexOf(wanted, it + wanted.length) }
        .takeWhile { it >= 0 }
        .map { offsets[it]..offsets[it + wanted.length - 1] }
        .toList()

    private fun fold(character: Char): String = when {
        character.isWhitespace() -> " "
        character.code < 0x80 -> character.lowercase()
        else -> Normalizer.normalize(character.toString(), Normalizer.Form.NFKD).lowercase().filter { it.category !in IGNORED }
    }
}

private val IGNORED = setOf(CharCategory.NON_SPACING_MARK, CharCategory.FORMAT)
private const val YELLOW = 0xFFFFE680.toInt()
private const val ORANGE = 0xFFFFA640.toInt()
