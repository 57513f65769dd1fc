package org.medproof.app.leaflet

import android.text.Spanned

/** A part of a leaflet that gets a view of its own. Lists and boxes are flattened, so that only visible blocks need views. */
internal sealed interface Block {
    val nesting: Nesting
}

/** The lists and boxes around a block. */
internal data class Nesting(val listDepth: Int = 0, val isBoxed: Boolean = false)

/** A paragraph, or a heading if `level` is above 0. `marker` is the bullet or number of the list item that it begins. */
internal class TextBlock(val text: Spanned, val level: Int, val marker: String, override val nesting: Nesting) : Block

/** A picture. `hash` is null if the publisher did not include its file. */
internal class PictureBlock(val description: String, val hash: String?, override val nesting: Nesting = Nesting()) : Block

/** A table, with its cells in reading order. */
internal class TableBlock(val cells: List<Cell>, override val nesting: Nesting) : Block

/** A table's cell, and the rows and columns that it covers. */
internal class Cell(val rows: IntRange, val columns: IntRange, val isHeader: Boolean, val blocks: List<Block>)

/** Returns the block's paragraphs and headings in reading order. */
internal fun Block.texts(): List<TextBlock> = when (this) {
    is TextBlock -> listOf(this)
    is PictureBlock -> emptyList()
    is TableBlock -> cells.flatMap { it.blocks }.flatMap { it.texts() }
}

internal const val BULLET = "•"
