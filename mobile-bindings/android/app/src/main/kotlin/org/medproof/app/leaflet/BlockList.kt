package org.medproof.app.leaflet

import android.annotation.SuppressLint
import android.content.Context
import android.graphics.Rect
import android.view.View
import android.view.ViewGroup
import android.widget.AbsListView
import android.widget.BaseAdapter
import android.widget.ListView
import android.widget.TextView

/** A list's first visible row, and its offset in pixels. It outlives the list's views. */
internal class ScrollPosition(var row: Int = 0, var offset: Int = 0)

/** A scrolling list that builds only its visible rows, and keeps `position` up to date. */
@SuppressLint("ViewConstructor")
internal class BlockList(context: Context, rowCount: Int, position: ScrollPosition, build: (Int) -> View) : ListView(context) {
    private var pendingMatch: Pair<Int, LeafletSearch.Match>? = null
    private val rows = object : BaseAdapter() {
        override fun getCount() = rowCount

        override fun getItem(row: Int) = row

        override fun getItemId(row: Int) = row.toLong()

        override fun getItemViewType(row: Int) = IGNORE_ITEM_VIEW_TYPE

        override fun getView(row: Int, recycled: View?, parent: ViewGroup?) = build(row)
    }

    init {
        divider = null
        isClickable = false
        itemsCanFocus = true
        setSelector(android.R.color.transparent)
        adapter = rows
        setSelectionFromTop(position.row, position.offset)
        setOnScrollListener(
            object : OnScrollListener {
                override fun onScrollStateChanged(view: AbsListView?, state: Int) = Unit

                override fun onScroll(view: AbsListView?, first: Int, visibleCount: Int, totalCount: Int) {
                    position.offset = getChildAt(0)?.top ?: return
                    position.row = first
                }
            },
        )
    }

    /** Builds the visible rows again. */
    fun refresh() = rows.notifyDataSetChanged()

    /** Scrolls to a match in `row`, sideways too if it is in a table. */
    fun reveal(row: Int, match: LeafletSearch.Match) {
        pendingMatch = row to match
        requestLayout()
    }

    override fun layoutChildren() {
        pendingMatch?.let { (row, match) ->
            // A resize, as when the keyboard opens, would discard a selection that was set earlier.
            setSelectionFromTop(row, 0)
            post { scrollToLine(match) }
        }
        pendingMatch = null
        super.layoutChildren()
    }

    private fun scrollToLine(match: LeafletSearch.Match) {
        val view = findViewWithTag<TextView>(match.text) ?: return
        val markerLength = view.length() - match.text.text.length
        val bounds = Rect()
        view.getLineBounds(view.layout?.getLineForOffset(markerLength + match.range.first) ?: return, bounds)
        bounds.inset(0, -view.lineHeight)
        view.requestRectangleOnScreen(bounds, true)
    }
}
