package org.medproof.app

import android.graphics.Rect
import android.view.View
import android.view.inputmethod.InputMethodManager

/** A part of a page that changes without a redraw, so that fields keep their focus. A screen reader announces it if it `isLive`. */
internal class Slot(private val page: Page, isLive: Boolean) {
    private val column = page.add(page.column {}, 0)

    init {
        if (isLive) column.accessibilityLiveRegion = View.ACCESSIBILITY_LIVE_REGION_POLITE
    }

    /** Replaces the content. */
    fun show(fill: Page.() -> Unit) {
        clear()
        Page(column, page.words, page.colours).fill()
    }

    fun clear(): Unit = column.removeAllViews()

    /** Hides the keyboard and scrolls to the content. */
    fun reveal() {
        column.context.service<InputMethodManager>().hideSoftInputFromWindow(column.windowToken, 0)
        column.post { column.requestRectangleOnScreen(Rect(0, 0, column.width, column.height)) }
    }
}
