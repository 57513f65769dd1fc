package org.medproof.app

import android.annotation.SuppressLint
import android.content.Context
import android.content.res.ColorStateList
import android.graphics.Typeface
import android.graphics.drawable.Drawable
import android.graphics.drawable.GradientDrawable
import android.graphics.drawable.RippleDrawable
import android.text.InputType
import android.text.Layout
import android.text.SpannableStringBuilder
import android.text.Spanned
import android.text.style.ForegroundColorSpan
import android.util.TypedValue
import android.view.Gravity
import android.view.View
import android.view.ViewGroup.LayoutParams.MATCH_PARENT
import android.view.ViewGroup.LayoutParams.WRAP_CONTENT
import android.widget.Button
import android.widget.EditText
import android.widget.ImageView
import android.widget.LinearLayout
import android.widget.TextView
import java.util.Locale

/** A column into which a screen puts its parts, one below the other, as large as the person wants their text. */
class Page(val into: LinearLayout, val words: Words, val colours: Colours, private val ink: Int = colours.ink) {
    private val context: Context = into.context

    /** The name of the screen. */
    fun title(text: String) = heading(text, 28f, 8)

    /** The name of a part. */
    fun heading(text: String, size: Float = 19f, above: Int = 20): TextView = text(text, size, above = above).apply {
        typeface = Typeface.DEFAULT_BOLD
        // Parted words are hard to read at a glance. Large text needs it: a long name would be cut anywhere.
        if (resources.configuration.fontScale < LARGE) hyphenationFrequency = Layout.HYPHENATION_FREQUENCY_NONE
        markAsHeading()
    }

    /** A paragraph. */
    @SuppressLint("WrongConstant") // Lint asks for `LineBreaker`'s break strategy, which has the same value but needs API 29.
    fun text(text: String, size: Float = 18f, colour: Int = ink, above: Int = 8): TextView = add(TextView(context), above).apply {
        this.text = text
        setTextSize(TypedValue.COMPLEX_UNIT_SP, size)
        setTextColor(colour)
        setLineSpacing(0f, 1.15f)
        textLocale = Locale.forLanguageTag(words.tag)
        // A name that begins with a right-to-left letter must not reverse the line.
        textDirection = View.TEXT_DIRECTION_LTR
        breakStrategy = Layout.BREAK_STRATEGY_HIGH_QUALITY
        hyphenationFrequency = Layout.HYPHENATION_FREQUENCY_NORMAL
    }

    /** Adds a bold line. */
    fun strong(text: String): TextView = text(text, 17f).apply { typeface = Typeface.DEFAULT_BOLD }

    /** Puts an icon before the text of a view, and optionally another after it. */
    fun withIcon(view: TextView, start: Icon?, end: Icon? = null) {
        val drawable = { icon: Icon? -> icon?.let { IconDrawable(it, view.currentTextColor).apply { setBounds(0, 0, dp(22), dp(22)) } } }
        view.setCompoundDrawablesRelative(drawable(start), null, drawable(end), null)
        view.compoundDrawablePadding = dp(10)
    }

    /** What stands back. */
    fun hint(text: String) = text(text, 16f, colours.soft)

    /** What a screen reader says by itself when it changes. */
    fun told(text: String = ""): TextView = text(text).apply {
        typeface = Typeface.DEFAULT_BOLD
        accessibilityLiveRegion = View.ACCESSIBILITY_LIVE_REGION_POLITE
        visibility = if (text.isEmpty()) View.GONE else View.VISIBLE
    }

    /** What most people do next. */
    fun main(label: String, act: () -> Unit) = button(label, 19f, colours.onBar, box(colours.act, colours.act), act)

    /** What else can be done. */
    fun plain(label: String, act: () -> Unit) = button(label, 17f, colours.actText, box(colours.tile, colours.actText), act)

    /** Adds a button with a second line that explains it. */
    fun option(label: String, hint: String, act: () -> Unit): Button = plain(label, act).apply {
        text = SpannableStringBuilder("$label\n").append(hint, ForegroundColorSpan(colours.soft), Spanned.SPAN_EXCLUSIVE_EXCLUSIVE)
    }

    /** Adds a row of a [menu]. */
    fun row(label: String, icon: Icon?, act: () -> Unit): Button = button(label, 17f, ink, null, act).apply {
        gravity = Gravity.START or Gravity.CENTER_VERTICAL
        typeface = Typeface.DEFAULT
        (layoutParams as LinearLayout.LayoutParams).topMargin = 0
        withIcon(this, icon, Icon.FORWARD)
    }

    /** What few people need. */
    fun link(label: String, act: () -> Unit): Button = button(label, 18f, colours.link, null, act).apply {
        gravity = Gravity.START or Gravity.CENTER_VERTICAL
        paint.isUnderlineText = true
    }

    /** What somebody must see before the rest. */
    fun notice(text: String, tone: Int = colours.line, fill: Page.() -> Unit = {}) = tile(tone) {
        if (text.isNotEmpty()) text(text, above = 0)
        fill()
    }

    /** Adds a rounded box. */
    fun tile(edge: Int = colours.tile, fill: Page.() -> Unit): LinearLayout = add(column(fill = fill), 12).apply {
        background = box(colours.tile, edge)
        setPadding(dp(16), dp(12), dp(16), dp(12))
    }

    /** Adds a tile of rows with lines between them. */
    fun menu(fill: Page.() -> Unit) = tile(fill = fill).run {
        setPadding(dp(16), 0, dp(16), 0)
        dividerDrawable = GradientDrawable().apply {
            setColor(colours.rule)
            setSize(1, dp(1))
        }
        showDividers = LinearLayout.SHOW_DIVIDER_MIDDLE
    }

    /** Adds a panel in the colour of a severity, from edge to edge at the top of the screen. */
    fun panel(severity: String, fill: Page.() -> Unit) {
        val panel = column(colours.onBar) {
            into.addView(shape(severity, colours.onBar, colours.fill(severity)), LinearLayout.LayoutParams(dp(44), dp(44)))
            fill()
        }
        panel.setBackgroundColor(colours.fill(severity))
        panel.setPadding(into.paddingLeft, dp(14), into.paddingRight, dp(14))
        into.clipToPadding = false
        val layout = LinearLayout.LayoutParams(MATCH_PARENT, WRAP_CONTENT)
        into.addView(panel, layout.apply { setMargins(-into.paddingLeft, -into.paddingTop, -into.paddingRight, 0) })
    }

    /** Adds parts side by side, or one below the other if the text is large. */
    fun columns(parts: List<Page.() -> Unit>) {
        if (context.resources.configuration.fontScale >= LARGE) return parts.forEach { it() }
        val row = add(LinearLayout(context), 0)
        parts.forEachIndexed { index, part ->
            row.addView(column(fill = part), LinearLayout.LayoutParams(0, WRAP_CONTENT, 1f).apply { if (index > 0) marginStart = dp(10) })
        }
    }

    /** Builds a column that the caller places. */
    fun column(textColour: Int = ink, fill: Page.() -> Unit): LinearLayout = LinearLayout(context).also {
        it.orientation = LinearLayout.VERTICAL
        Page(it, words, colours, textColour).fill()
    }

    /** A severity's shape beside what is said about it. */
    fun headed(severity: String, fill: Page.() -> Unit) {
        val row = add(LinearLayout(context), 0)
        row.addView(shape(severity, colours.tone(severity), colours.tile), LinearLayout.LayoutParams(dp(36), dp(36)).apply { marginEnd = dp(12) })
        row.addView(column(fill = fill), LinearLayout.LayoutParams(0, WRAP_CONTENT, 1f))
    }

    /** Names with their values. */
    fun pairs(pairs: List<Pair<String, String>>) = pairs.forEach { (name, value) ->
        hint(name)
        text(value, 17f, above = 0).typeface = Typeface.DEFAULT_BOLD
    }

    /** What opens when its name is pressed. */
    fun folded(name: String, icon: Icon? = null, fill: Page.() -> Unit) {
        val column = column(fill = fill).apply { setPadding(0, 0, 0, dp(16)) }
        lateinit var opener: Button
        val show = { isOpen: Boolean ->
            column.visibility = if (isOpen) View.VISIBLE else View.GONE
            withIcon(opener, icon, if (isOpen) Icon.UP else Icon.DOWN)
            opener.describeState(words[if (isOpen) "app.open" else "app.closed"])
        }
        opener = row(name, icon) { show(column.visibility == View.GONE) }
        show(false)
        add(column, 0)
    }

    /** A line to type into, under its name. */
    fun field(label: String, hint: String, value: String, lines: Int = 1): EditText {
        val name = text(label, above = 20).apply { typeface = Typeface.DEFAULT_BOLD }
        hint(hint)
        val field = EditText(context).apply {
            id = View.generateViewId()
            setText(value)
            setTextSize(TypedValue.COMPLEX_UNIT_SP, 20f)
            setTextColor(colours.ink)
            background = box(colours.tile, colours.line)
            setPadding(dp(12), dp(12), dp(12), dp(12))
            // A keyboard that corrects words changes codes.
            inputType = InputType.TYPE_CLASS_TEXT or InputType.TYPE_TEXT_FLAG_NO_SUGGESTIONS or InputType.TYPE_TEXT_VARIATION_VISIBLE_PASSWORD
            if (lines > 1) {
                inputType = inputType or InputType.TYPE_TEXT_FLAG_MULTI_LINE
                minLines = lines
                maxLines = MAX_FIELD_LINES
                gravity = Gravity.TOP
            }
            transformationMethod = VisibleControls
        }
        name.labelFor = field.id
        return add(field, 4)
    }

    /** Puts a view below the others. */
    fun <T : View> add(view: T, above: Int, height: Int = WRAP_CONTENT): T {
        into.addView(view, LinearLayout.LayoutParams(MATCH_PARENT, height).apply { topMargin = dp(above) })
        return view
    }

    fun dp(length: Int): Int = Math.round(length * context.resources.displayMetrics.density)

    private fun button(label: String, size: Float, ink: Int, ground: Drawable?, act: () -> Unit): Button = add(Button(context), 12).apply {
        text = label
        isAllCaps = false
        setTextSize(TypedValue.COMPLEX_UNIT_SP, size)
        setTextColor(ink)
        stateListAnimator = null
        background = RippleDrawable(ColorStateList.valueOf(colours.line), ground, ground ?: box(colours.tile, colours.tile))
        minHeight = dp(if (ground == null) 48 else 52)
        minimumHeight = minHeight
        setPadding(if (ground == null) 0 else dp(16), dp(8), if (ground == null) 0 else dp(16), dp(8))
        setOnClickListener { act() }
    }

    private fun shape(severity: String, body: Int, mark: Int) = ImageView(context).apply {
        setImageDrawable(Shape(severity, body, mark))
        importantForAccessibility = View.IMPORTANT_FOR_ACCESSIBILITY_NO
    }

    private fun box(fill: Int, edge: Int) = GradientDrawable().apply {
        setColor(fill)
        setStroke(dp(1), edge)
        cornerRadius = dp(11).toFloat()
    }
}

/** From this size of text on, names of medicines are longer than a line. */
private const val LARGE = 1.3f

/** A longer text scrolls inside its field. */
private const val MAX_FIELD_LINES = 14

/** Says something where a screen reader hears it, or nothing. */
fun TextView.say(words: String) {
    text = words
    visibility = if (words.isEmpty()) View.GONE else View.VISIBLE
}
