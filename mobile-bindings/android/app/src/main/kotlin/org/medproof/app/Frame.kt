package org.medproof.app

import android.annotation.SuppressLint
import android.content.Context
import android.util.TypedValue
import android.view.Gravity
import android.view.View
import android.view.ViewGroup.LayoutParams.MATCH_PARENT
import android.view.ViewGroup.LayoutParams.WRAP_CONTENT
import android.view.Window
import android.view.WindowInsets
import android.widget.Button
import android.widget.LinearLayout
import android.widget.ScrollView
import android.widget.TextView

/** What stands around every screen: the way home and the other language above, and below that it is a demonstration. */
@SuppressLint("ViewConstructor")
class Frame(context: Context, val words: Words, private val colours: Colours, home: () -> Unit, change: () -> Unit) : LinearLayout(context) {
    private val density = resources.displayMetrics.density
    private val bar = LinearLayout(context).apply { setBackgroundColor(colours.bar) }
    private val scroll = ScrollView(context).apply { isFillViewport = true }
    private val demo = TextView(context).apply { visibility = View.GONE }

    init {
        orientation = VERTICAL
        setBackgroundColor(colours.ground)
        bar.addView(onBar("MedProof", words["home"], home), LayoutParams(0, WRAP_CONTENT, 1f))
        bar.addView(onBar(words["language"], words["language"], change), LayoutParams(WRAP_CONTENT, WRAP_CONTENT))
        addView(bar, LayoutParams(MATCH_PARENT, WRAP_CONTENT))
        addView(scroll, LayoutParams(MATCH_PARENT, 0, 1f))
        addView(demo, LayoutParams(MATCH_PARENT, WRAP_CONTENT))
    }

    /** Draws a screen in place of the one before. Whoever comes to a screen begins at its top. */
    fun show(screen: Screen, app: App, isMoved: Boolean) {
        val column = LinearLayout(context).apply {
            orientation = VERTICAL
            val side = context.sideMargin()
            if (!screen.isFullBleed) setPadding(side, dp(12), side, dp(40))
            describePane(screen.title(words))
        }
        if (isMoved) scroll.scrollY = 0
        val from = scroll.scrollY
        screen.draw(Page(column, words, colours), app)
        scroll.removeAllViews()
        scroll.addView(column)
        scroll.post { scroll.scrollTo(0, from) }
    }

    /** Says on every screen that nothing here is about real medicines. */
    fun tellDemo() = demo.run {
        text = words.say("demo").title
        setTextSize(TypedValue.COMPLEX_UNIT_SP, 16f)
        setTextColor(colours.onDemo)
        setBackgroundColor(colours.demo)
        setPadding(dp(16), dp(8), dp(16), dp(8) + bottomInset)
        visibility = View.VISIBLE
        requestApplyInsets()
    }

    private var bottomInset = 0

    /** Keeps clear of the phone's own bars, its camera's cut-out and the keyboard, under which Android 15 draws apps. */
    fun fit(window: Window, isDark: Boolean) {
        window.styleSystemBars(isDark, colours.bar)
        setOnApplyWindowInsetsListener { _, insets -> insets.also(::keepClear) }
    }

    private fun keepClear(insets: WindowInsets) {
        val (left, top, right, bottom) = insets.coveredEdges()
        bar.setPadding(left + dp(12), top, right + dp(12), 0)
        scroll.setPadding(left, 0, right, 0)
        bottomInset = bottom
        setPadding(0, 0, 0, if (demo.visibility == View.VISIBLE) 0 else bottom)
        demo.setPadding(left + dp(16), dp(8), right + dp(16), dp(8) + bottom)
    }

    private fun onBar(label: String, spoken: String, act: () -> Unit) = Button(context).apply {
        text = label
        contentDescription = spoken
        isAllCaps = false
        gravity = Gravity.START or Gravity.CENTER_VERTICAL
        setTextSize(TypedValue.COMPLEX_UNIT_SP, 20f)
        setTextColor(colours.onBar)
        setBackgroundColor(colours.bar)
        minHeight = dp(52)
        minWidth = dp(48)
        minimumWidth = minWidth
        setPadding(dp(4), dp(4), dp(4), dp(4))
        setOnClickListener { act() }
    }

    private fun dp(length: Int) = Math.round(length * density)
}

/** Returns the side margin in pixels that keeps lines readable, on a tablet as well. */
internal fun Context.sideMargin(): Int = resources.displayMetrics.run { Math.round(maxOf(16 * density, (widthPixels - MAX_LINE_DP * density) / 2)) }

private const val MAX_LINE_DP = 640
