package org.medproof.app.leaflet

import android.content.Context
import android.content.res.Configuration
import android.graphics.Canvas
import android.graphics.Paint
import android.graphics.Rect
import android.util.DisplayMetrics
import android.view.View
import android.view.View.MeasureSpec
import android.view.ViewGroup
import android.widget.ImageView
import android.widget.LinearLayout
import android.widget.TextView
import org.medproof.app.Colours
import org.medproof.app.Page
import org.medproof.app.Words

/** A leaflet on paper, below the lines of `header`. Lengths are in points. */
internal class Printout(
    context: Context,
    words: Words,
    private val content: LeafletContent,
    private val isLarge: Boolean,
    private val header: List<String>,
) {
    /** The pixel rows `top until bottom` of a view, drawn at `y`. */
    class Slice(val view: ViewGroup, val top: Int, val bottom: Int, val scale: Float, val y: Float)

    private val configuration = Configuration().apply {
        fontScale = 1f
        densityDpi = DisplayMetrics.DENSITY_XHIGH
    }
    private val page = Page(LinearLayout(context.createConfigurationContext(configuration)), words, Colours(isDark = false))

    /** Lays out one page after another. A wide table is scaled down to fit. */
    fun pages(width: Int, height: Int): Sequence<List<Slice>> = sequence {
        val innerWidth = maxOf(width - 2 * MARGIN, MARGIN)
        val innerHeight = maxOf(height - 2 * MARGIN, MARGIN)
        var slices = emptyList<Slice>()
        var y = 0f
        for (view in views((innerWidth / POINTS_PER_PIXEL).toInt())) {
            val scale = innerWidth / view.width
            val lines = lines(view)
            var top = 0
            while (top < view.height) {
                val limit = minOf(view.height, top + ((innerHeight - y) / scale).toInt())
                val cut = if (limit == view.height) limit else breakBefore(limit, lines)
                val bottom = cut.takeIf { it > top } ?: if (slices.isEmpty()) limit else top
                if (bottom > top) slices = slices + Slice(view, top, bottom, scale, y)
                y += (bottom - top) * scale
                top = bottom
                if (top == view.height) break
                yield(slices)
                slices = emptyList()
                y = 0f
            }
        }
        yield(slices)
    }

    /** Draws a page with its number. */
    fun draw(canvas: Canvas, slices: List<Slice>, number: Int) {
        canvas.drawText("$number", MARGIN, MARGIN - 8, Paint(Paint.ANTI_ALIAS_FLAG).apply { textSize = 9f })
        for (slice in slices) {
            canvas.save()
            canvas.translate(MARGIN, MARGIN + slice.y - slice.top * slice.scale)
            canvas.scale(slice.scale, slice.scale)
            canvas.clipRect(0, slice.top, slice.view.width, slice.bottom)
            slice.view.draw(canvas)
            canvas.restore()
        }
    }

    private fun views(width: Int): Sequence<ViewGroup> {
        val renderer = BlockRenderer(page, content, width, isLarge, search = null)
        val top = page.column { header.forEach { heading(it, if (isLarge) 27f else 18f, 4) } }
        return (sequenceOf(top) + content.blocks.asSequence().map { renderer.render(it) }).onEach { view ->
            val tableWidth = view.descendants().filterIsInstance<TableView>().maxOfOrNull { it.tableWidth } ?: 0
            val needed = maxOf(width, tableWidth + view.paddingStart + view.paddingEnd)
            view.measure(MeasureSpec.makeMeasureSpec(needed, MeasureSpec.EXACTLY), MeasureSpec.UNSPECIFIED)
            view.layout(0, 0, view.measuredWidth, view.measuredHeight)
        }
    }

    /** Returns the bounds of all text lines and pictures, the lowest first. */
    private fun lines(root: ViewGroup): List<Rect> = root.descendants()
        .flatMap { view -> bounds(view).onEach { root.offsetDescendantRectToMyCoords(view, it) } }
        .sortedByDescending { it.top }

    private fun bounds(view: View): List<Rect> = when (view) {
        is TextView -> List(view.lineCount) { line -> Rect().also { view.getLineBounds(line, it) } }
        is ImageView -> listOf(Rect(0, 0, view.width, view.height))
        else -> emptyList()
    }

    /** Returns the lowest position up to `limit` that cuts through none of `lines`. */
    private fun breakBefore(limit: Int, lines: List<Rect>): Int =
        lines.fold(limit) { position, line -> if (position > line.top && position < line.bottom) line.top else position }
}

private const val MARGIN = 42f

/** This prints normal text at 11 points and large print at 16. */
private const val POINTS_PER_PIXEL = 0.3f
