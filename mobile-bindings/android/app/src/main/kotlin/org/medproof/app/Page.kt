package org.medproof.app

import android.content.Context
import android.content.res.ColorStateList
import android.graphics.Typeface
import android.graphics.drawable.Drawable
import android.graphics.drawable.GradientDrawable
import android.graphics.drawable.RippleDrawable
import android.text.InputType
import android.text.Layout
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
class Page(val into: LinearLayout, val words: Words, val colours: Colours) {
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
    fun text(text: String, size: Float = 18f, colour: Int = colours.ink, above: Int = 8): TextView = add(TextView(context), above).apply {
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

    /** What stands back. */
    fun hint(text: String) = text(text, 16f, colours.soft)

    /** What a screen reader says by itself when it changes. */
    fun told(text: String = ""): TextView = text(text).apply {
        typeface = Typeface.DEFAULT_BOLD
        accessibilityLiveRegion = View.ACCESSIBILITY_LIVE_REGION_POLITE
        visibility = if (text.isEmpty()) View.GONE else View.VISIBLE
    }

    /** What most people do next. */
    fun main(label: String, act: () -> Unit) = button(label, 20f, colours.onBar, box(colours.act, colours.act), act)

    /** What else can be done. */
    fun plain(label: String, act: () -> Unit) = button(label, 18f, colours.ink, box(colours.ground, colours.line), act)

    /** What few people need. */
    fun link(label: String, act: () -> Unit): Button = button(label, 18f, colours.link, null, act).apply {
        gravity = Gravity.START or Gravity.CENTER_VERTICAL
        paint.isUnderlineText = true
    }

    /** What somebody must see before the rest. */
    fun notice(text: String, tone: Int = colours.line, fill: Page.() -> Unit = {}): Page = framed(tone, colours.tint) {
        if (text.isNotEmpty()) text(text, above = 0)
        fill()
    }

    /** A box with a thick edge in a colour. */
    fun framed(tone: Int, ground: Int = colours.ground, fill: Page.() -> Unit): Page {
        val column = LinearLayout(context).apply {
            orientation = LinearLayout.VERTICAL
            background = Edged(tone, colours.line, ground, dp(6), dp(1))
            setPadding(dp(18), dp(14), dp(14), dp(16))
        }
        add(column, 16)
        return Page(column, words, colours).apply(fill)
    }

    /** A severity's shape beside what is said about it. */
    fun headed(severity: String, fill: Page.() -> Unit) {
        val row = add(LinearLayout(context), 0)
        val shape = ImageView(context).apply {
            setImageDrawable(Shape(severity, colours.tone(severity), colours.ground))
            importantForAccessibility = View.IMPORTANT_FOR_ACCESSIBILITY_NO
        }
        row.addView(shape, LinearLayout.LayoutParams(dp(44), dp(44)).apply { marginEnd = dp(14) })
        val column = LinearLayout(context).apply { orientation = LinearLayout.VERTICAL }
        row.addView(column, LinearLayout.LayoutParams(0, WRAP_CONTENT, 1f))
        Page(column, words, colours).fill()
    }

    /** Names with their values. */
    fun pairs(pairs: List<Pair<String, String>>) = pairs.forEach { (name, value) ->
        hint(name)
        text(value, above = 0).typeface = Typeface.DEFAULT_BOLD
    }

    /** What opens when its name is pressed. */
    fun folded(name: String, fill: Page.() -> Unit) {
        val column = LinearLayout(context).apply { orientation = LinearLayout.VERTICAL }
        column.visibility = View.GONE
        lateinit var opener: Button
        val show = { isOpen: Boolean ->
            column.visibility = if (isOpen) View.VISIBLE else View.GONE
            opener.text = if (isOpen) "▾ $name" else "▸ $name"
            opener.contentDescription = name
            opener.describeState(words[if (isOpen) "app.open" else "app.closed"])
        }
        opener = button(name, 18f, colours.ink, null) { show(column.visibility == View.GONE) }
        opener.gravity = Gravity.START or Gravity.CENTER_VERTICAL
        show(false)
        add(column, 0)
        Page(column, words, colours).fill()
    }

    /** A line to type into, under its name. */
    fun field(label: String, hint: String, value: String): EditText {
        val name = text(label, above = 20).apply { typeface = Typeface.DEFAULT_BOLD }
        hint(hint)
        val field = EditText(context).apply {
            id = View.generateViewId()
            setText(value)
            setTextSize(TypedValue.COMPLEX_UNIT_SP, 20f)
            setTextColor(colours.ink)
            background = box(colours.ground, colours.line)
            setPadding(dp(12), dp(12), dp(12), dp(12))
            // A keyboard that corrects words changes codes.
            inputType = InputType.TYPE_CLASS_TEXT or InputType.TYPE_TEXT_FLAG_NO_SUGGESTIONS or InputType.TYPE_TEXT_VARIATION_VISIBLE_PASSWORD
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
        background = RippleDrawable(ColorStateList.valueOf(colours.line), ground, ground ?: box(colours.ground, colours.ground))
        minHeight = dp(if (ground == null) 48 else 56)
        minimumHeight = minHeight
        setPadding(if (ground == null) 0 else dp(16), dp(8), if (ground == null) 0 else dp(16), dp(8))
        setOnClickListener { act() }
    }

    private fun box(fill: Int, edge: Int) = GradientDrawable().apply {
        setColor(fill)
        setStroke(dp(2), edge)
        cornerRadius = dp(4).toFloat()
    }
}

/** From this size of text on, names of medicines are longer than a line. */
private const val LARGE = 1.3f

/** Says something where a screen reader hears it, or nothing. */
fun TextView.say(words: String) {
    text = words
    visibility = if (words.isEmpty()) View.GONE else View.VISIBLE
}
