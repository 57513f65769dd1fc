package org.medproof.app.leaflet

import android.graphics.Color
import android.graphics.Typeface
import android.graphics.drawable.GradientDrawable
import android.graphics.drawable.LayerDrawable
import android.text.Layout
import android.text.SpannableStringBuilder
import android.text.Spanned
import android.text.TextUtils
import android.text.style.LeadingMarginSpan
import android.util.TypedValue
import android.view.Gravity
import android.view.View
import android.view.ViewGroup
import android.view.ViewGroup.LayoutParams.WRAP_CONTENT
import android.widget.HorizontalScrollView
import android.widget.ImageView
import org.medproof.app.Page
import org.medproof.app.markAsHeading

/** A builder of the views for a leaflet's blocks, for a column of `width` pixels. `search` is null on paper, where nothing scrolls. */
internal class BlockRenderer(
    private val page: Page,
    private val content: LeafletContent,
    private val width: Int,
    isLarge: Boolean,
    private val search: LeafletSearch?,
) {
    private val context = page.into.context
    private val size = if (isLarge) 27f else 18f
    private val em = TypedValue.applyDimension(TypedValue.COMPLEX_UNIT_SP, size, context.resources.displayMetrics).toInt()
    private val direction = TextUtils.getLayoutDirectionFromLocale(content.locale)

    /** Builds the view of a block, which may be inside `cell`. The view of each [TextBlock] has that block as its tag. */
    fun render(block: Block, cell: Cell? = null): ViewGroup = page.column {
        val inset = if (block.nesting.isBoxed) dp(14) else 0
        val indent = minOf((block.nesting.listDepth - if (block is TextBlock) 1 else 0).coerceAtLeast(0) * em, MAX_INDENT_EMS * em)
        into.layoutDirection = direction
        into.setPaddingRelative(inset + indent, dp(4), inset, dp(4))
        if (block.nesting.isBoxed) into.background = boxSides()
        when (block) {
            is TextBlock -> paragraph(block, cell)
            is PictureBlock -> picture(block)
            is TableBlock -> table(block, width - 2 * inset - indent, canScroll = cell == null && search != null)
        }
    }

    private fun Page.paragraph(block: TextBlock, cell: Cell?) {
        val scale = HEADING_SCALES.getOrElse(block.level - 1) { if (cell == null) 1f else CELL_SCALE }
        val view = text("", size * scale, above = if (block.level > 0) 12 else 0)
        val text = SpannableStringBuilder(block.text).also { search?.highlight(block, it) }
        if (block.marker.isNotEmpty()) text.insert(0, "${block.marker}\u2002")
        if (block.nesting.listDepth > 0) {
            text.setSpan(LeadingMarginSpan.Standard(if (block.marker.isEmpty()) em else 0, em), 0, text.length, Spanned.SPAN_PARAGRAPH)
        }
        view.text = text
        view.tag = block
        view.textLocale = content.locale
        view.textDirection = if (direction == View.LAYOUT_DIRECTION_RTL) View.TEXT_DIRECTION_RTL else View.TEXT_DIRECTION_LTR
        // An added hyphen could be read as part of a chemical name or a range.
        view.hyphenationFrequency = Layout.HYPHENATION_FREQUENCY_NONE
        view.contentDescription = spokenText(block, content.locale).takeIf { block.hasScripts }
        if (block.level > 0 || cell?.isHeader == true) view.typeface = Typeface.DEFAULT_BOLD
        if (block.level > 0) view.markAsHeading()
    }

    private fun Page.picture(block: PictureBlock) {
        val name = if (block.description.isEmpty()) words["leaflet.picture"] else words["leaflet.pictureNamed", "name" to block.description]
        val bitmap = content.pictures?.get(block.hash) ?: return placeholder(name, block)
        add(ImageView(context), 0).apply {
            setImageBitmap(bitmap)
            contentDescription = name
            adjustViewBounds = true
            maxHeight = dp(MAX_PICTURE_HEIGHT_DP)
            layoutParams.width = WRAP_CONTENT
            // Line drawings are often black on transparent.
            setBackgroundColor(Color.WHITE)
        }
    }

    private fun Page.placeholder(name: String, block: PictureBlock) {
        val cause = when {
            block.hash == null -> "leaflet.pictureMissing"
            content.pictures == null -> "leaflet.pictureLoading"
            else -> "leaflet.pictureFailed"
        }
        tile(colours.line) { text("$name\n${words[cause]}", size * CELL_SCALE, colours.soft, 0) }
    }

    private fun Page.table(block: TableBlock, availableWidth: Int, canScroll: Boolean) {
        val table = TableView(context, block.cells.map { it to cell(it) }, availableWidth, (em * CELL_SCALE).toInt())
        if (!canScroll) return into.addView(table)
        add(HorizontalScrollView(context), 4).apply {
            // Both show that more columns follow.
            isScrollbarFadingEnabled = false
            isHorizontalFadingEdgeEnabled = true
            addView(table)
        }
    }

    private fun cell(cell: Cell): View = page.column {
        cell.blocks.forEach { add(render(it, cell), 0) }
        into.setPadding(dp(8), dp(2), dp(8), dp(2))
        into.background = GradientDrawable().apply {
            setColor(if (cell.isHeader) colours.rule else Color.TRANSPARENT)
            setStroke(1, colours.line)
        }
    }

    /** Draws a bar on both sides. The bars of consecutive blocks join. */
    private fun boxSides() = LayerDrawable(Array(2) { GradientDrawable().apply { setColor(page.colours.ink) } }).apply {
        listOf(Gravity.START, Gravity.END).forEachIndexed { layer, side ->
            setLayerGravity(layer, side or Gravity.FILL_VERTICAL)
            setLayerWidth(layer, page.dp(4))
        }
    }
}

private val HEADING_SCALES = listOf(1.35f, 1.2f, 1.1f)
private const val CELL_SCALE = 0.9f
private const val MAX_INDENT_EMS = 4
private const val MAX_PICTURE_HEIGHT_DP = 800
