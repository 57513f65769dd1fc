package org.medproof.app.leaflet

import android.annotation.SuppressLint
import android.content.Context
import android.view.View
import android.view.ViewGroup
import android.view.accessibility.AccessibilityNodeInfo

/**
 * A table whose cells span rows and columns. `TableLayout` has no row spans, and `GridLayout` does not wrap text.
 *
 * It is measured once, and is wider than `availableWidth` if its columns need that. `em` is the text size in pixels.
 */
@SuppressLint("ViewConstructor")
@Suppress("DEPRECATION") // The replacements of `obtain` need API 30.
internal class TableView(context: Context, private val cells: List<Pair<Cell, View>>, availableWidth: Int, em: Int) : ViewGroup(context) {
    private val columnEdges: List<Int>
    private val rowEdges: List<Int>

    init {
        val columnCount = cells.maxOfOrNull { it.first.columns.last + 1 } ?: 1
        for ((cell, view) in cells) {
            addView(view)
            view.accessibilityDelegate = CellDelegate(cell)
            val share = availableWidth / columnCount * cell.columns.count()
            val nested = view.descendants().filterIsInstance<TableView>().maxOfOrNull { it.tableWidth + WRAP_EMS * em } ?: 0
            view.measure(MeasureSpec.makeMeasureSpec(maxOf(share, WRAP_EMS * em, nested), MeasureSpec.AT_MOST), MeasureSpec.UNSPECIFIED)
        }
        columnEdges = edges(cells.map { (cell, view) -> cell.columns to view.measuredWidth })
        cells.forEach { (cell, view) -> view.measure(exactly(columnEdges, cell.columns), MeasureSpec.UNSPECIFIED) }
        rowEdges = edges(cells.map { (cell, view) -> cell.rows to view.measuredHeight })
        importantForAccessibility = IMPORTANT_FOR_ACCESSIBILITY_YES
    }

    val tableWidth: Int get() = columnEdges.last()

    override fun onMeasure(widthSpec: Int, heightSpec: Int) = setMeasuredDimension(tableWidth, rowEdges.last())

    override fun onLayout(isChanged: Boolean, left: Int, top: Int, right: Int, bottom: Int) {
        for ((cell, view) in cells) {
            view.measure(exactly(columnEdges, cell.columns), exactly(rowEdges, cell.rows))
            val x = if (layoutDirection == LAYOUT_DIRECTION_RTL) {
                tableWidth - columnEdges[cell.columns.last + 1]
            } else {
                columnEdges[cell.columns.first]
            }
            view.layout(x, rowEdges[cell.rows.first], x + view.measuredWidth, rowEdges[cell.rows.last + 1])
        }
    }

    override fun onInitializeAccessibilityNodeInfo(info: AccessibilityNodeInfo) {
        super.onInitializeAccessibilityNodeInfo(info)
        info.collectionInfo = AccessibilityNodeInfo.CollectionInfo.obtain(rowEdges.size - 1, columnEdges.size - 1, false)
    }

    private class CellDelegate(private val cell: Cell) : AccessibilityDelegate() {
        override fun onInitializeAccessibilityNodeInfo(host: View, info: AccessibilityNodeInfo) {
            super.onInitializeAccessibilityNodeInfo(host, info)
            info.collectionItemInfo = cell.run {
                AccessibilityNodeInfo.CollectionItemInfo.obtain(rows.first, rows.count(), columns.first, columns.count(), isHeader)
            }
        }
    }
}

/** Returns the view and all views inside it. */
internal fun View.descendants(): List<View> =
    listOf(this) + if (this is ViewGroup) (0 until childCount).flatMap { getChildAt(it).descendants() } else emptyList()

/** Returns the edges of rows or columns that give each span at least its length. */
private fun edges(lengths: List<Pair<IntRange, Int>>): List<Int> {
    val sizes = IntArray(lengths.maxOfOrNull { it.first.last + 1 } ?: 0)
    for ((span, length) in lengths.sortedBy { it.first.count() }) {
        val missing = maxOf(0, length - span.sumOf { sizes[it] })
        val share = (missing + span.count() - 1) / span.count()
        span.forEach { sizes[it] += share }
    }
    return sizes.runningFold(0, Int::plus)
}

private fun exactly(edges: List<Int>, span: IntRange): Int =
    View.MeasureSpec.makeMeasureSpec(edges[span.last + 1] - edges[span.first], View.MeasureSpec.EXACTLY)

/** A cell may grow this wide before its text wraps, even if the table then scrolls. */
private const val WRAP_EMS = 10
