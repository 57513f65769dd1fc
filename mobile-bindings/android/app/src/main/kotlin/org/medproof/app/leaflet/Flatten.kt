package org.medproof.app.leaflet

import android.graphics.Typeface
import android.text.SpannableStringBuilder
import android.text.Spanned
import android.text.SpannedString
import android.text.style.RelativeSizeSpan
import android.text.style.StyleSpan
import android.text.style.SubscriptSpan
import android.text.style.SuperscriptSpan
import android.text.style.UnderlineSpan
import org.medproof.LeafletNode
import org.medproof.printable

/** Converts a leaflet's tree into blocks in reading order. */
internal fun flatten(nodes: List<LeafletNode>, nesting: Nesting = Nesting()): List<Block> = nodes.flatMap { node ->
    when (node.kind) {
        "list" -> node.children.flatMap { item(it, nesting.copy(listDepth = nesting.listDepth + 1)) }
        "box" -> flatten(node.children, nesting.copy(isBoxed = true))
        "table" -> listOf(TableBlock(cells(node.children), nesting))
        else -> ParagraphBuilder(if (node.kind == "heading") node.level.toInt() else 0, nesting).build(node.children)
    }
}

private fun item(node: LeafletNode, nesting: Nesting): List<Block> {
    val blocks = flatten(node.children, nesting)
    val first = (blocks.firstOrNull() as? TextBlock)?.takeIf { it.nesting == nesting }
    val marked = TextBlock(first?.text ?: SpannedString(""), first?.level ?: 0, node.safeText.ifEmpty { BULLET }, nesting)
    return listOf(marked) + blocks.drop(if (first == null) 0 else 1)
}

/** Places each cell in the first column that no cell above still covers, as HTML does. */
private fun cells(rows: List<LeafletNode>): List<Cell> {
    val lastCoveredRow = HashMap<Int, Int>()
    return rows.flatMapIndexed { row, node ->
        var column = 0
        node.children.map { cell ->
            while ((lastCoveredRow[column] ?: -1) >= row) column += 1
            val rowSpan = row until minOf(row + cell.rows.toInt(), rows.size)
            val columnSpan = column until column + cell.columns.toInt()
            columnSpan.forEach { lastCoveredRow[it] = maxOf(rowSpan.last, lastCoveredRow[it] ?: 0) }
            Cell(rowSpan, columnSpan, cell.kind == "header-cell", flatten(cell.children))
        }
    }
}

/** A builder of styled text, which splits a paragraph at its pictures. */
private class ParagraphBuilder(private val level: Int, private val nesting: Nesting) {
    private val blocks = mutableListOf<Block>()
    private var text = SpannableStringBuilder()

    fun build(nodes: List<LeafletNode>): List<Block> {
        nodes.forEach { append(it, emptySet()) }
        flush()
        return blocks
    }

    private fun append(node: LeafletNode, styles: Set<String>) {
        when (node.kind) {
            "text" -> {
                val start = text.length
                text.append(node.safeText)
                styles.flatMap(::spans).forEach { text.setSpan(it, start, text.length, Spanned.SPAN_EXCLUSIVE_EXCLUSIVE) }
            }

            "break" -> text.append('\n')

            "picture" -> {
                flush()
                blocks += PictureBlock(node.safeText, node.file, nesting)
            }

            else -> node.children.forEach { append(it, styles + node.kind) }
        }
    }

    private fun flush() {
        if (text.isNotBlank()) blocks += TextBlock(SpannedString(text), level, "", nesting)
        text = SpannableStringBuilder()
    }

    private fun spans(style: String): List<Any> = when (style) {
        "bold" -> listOf(StyleSpan(Typeface.BOLD))
        "italic" -> listOf(StyleSpan(Typeface.ITALIC))
        "underline" -> listOf(UnderlineSpan())
        "subscript" -> listOf(RelativeSizeSpan(SCRIPT_SCALE), SubscriptSpan())
        "superscript" -> listOf(RelativeSizeSpan(SCRIPT_SCALE), SuperscriptSpan())
        else -> emptyList()
    }
}

/** The text with direction overrides made visible: they can reverse a dose's digits. Joiners and soft hyphens stay. */
private val LeafletNode.safeText: String get() = DIRECTION_OVERRIDE.replace(text) { printable(it.value) }

private val DIRECTION_OVERRIDE = Regex("[\u202D\u202E]")
private const val SCRIPT_SCALE = 0.75f
