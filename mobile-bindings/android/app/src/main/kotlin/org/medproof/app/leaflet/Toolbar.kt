package org.medproof.app.leaflet

import android.text.InputType
import android.util.TypedValue
import android.view.ViewGroup.LayoutParams.MATCH_PARENT
import android.view.ViewGroup.LayoutParams.WRAP_CONTENT
import android.view.inputmethod.EditorInfo
import android.view.inputmethod.InputMethodManager
import android.widget.Button
import android.widget.EditText
import android.widget.LinearLayout
import org.medproof.app.Icon
import org.medproof.app.Page
import org.medproof.app.onChange
import org.medproof.app.say
import org.medproof.app.service

/** Adds a row of buttons of equal height, each with a label and an action. */
internal fun Page.toolbar(vararg actions: Pair<String, () -> Unit>) {
    val row = Page(add(LinearLayout(into.context).apply { isBaselineAligned = false }, 6), words, colours)
    actions.forEachIndexed { index, (label, action) ->
        row.plain(words[label], action).apply {
            setPadding(dp(4), 0, dp(4), 0)
            layoutParams = LinearLayout.LayoutParams(WRAP_CONTENT, MATCH_PARENT, 1f).apply { if (index > 0) marginStart = dp(6) }
        }
    }
}

/** Adds the search field, its buttons and the match count. `onMatch` runs when the selected match changes. */
internal fun Page.searchBar(search: LeafletSearch, onMatch: () -> Unit, onClose: () -> Unit) {
    val row = Page(add(LinearLayout(into.context).apply { isBaselineAligned = false }, 6), words, colours)
    val field = row.searchField(search.query)
    val count = told(matchCount(search))
    val keyboard = into.context.service<InputMethodManager>()
    val move = { step: Int ->
        search.move(step)
        count.say(matchCount(search))
        onMatch()
    }
    field.onChange {
        search.find(field.text.toString())
        move(0)
    }
    field.setOnEditorActionListener { _, _, _ -> keyboard.hideSoftInputFromWindow(field.windowToken, 0) }
    row.iconButton("leaflet.previous", Icon.UP) { move(-1) }
    row.iconButton("leaflet.next", Icon.DOWN) { move(1) }
    row.iconButton("leaflet.close", Icon.CLOSE) {
        keyboard.hideSoftInputFromWindow(field.windowToken, 0)
        onClose()
    }
    if (search.query.isEmpty()) field.post { if (field.requestFocus()) keyboard.showSoftInput(field, 0) }
}

private fun Page.matchCount(search: LeafletSearch): String = when {
    search.query.isBlank() -> ""
    search.matches.isEmpty() -> words["leaflet.noMatch"]
    else -> words["leaflet.matches", "index" to search.index + 1, "count" to search.matches.size]
}

private fun Page.searchField(query: String): EditText = EditText(into.context).apply {
    hint = words["leaflet.searchLabel"]
    inputType = InputType.TYPE_CLASS_TEXT
    imeOptions = EditorInfo.IME_ACTION_SEARCH or EditorInfo.IME_FLAG_NO_FULLSCREEN or EditorInfo.IME_FLAG_NO_PERSONALIZED_LEARNING
    minHeight = dp(52)
    setText(query)
    setTextSize(TypedValue.COMPLEX_UNIT_SP, 18f)
    setTextColor(colours.ink)
    setHintTextColor(colours.soft)
    into.addView(this, LinearLayout.LayoutParams(0, WRAP_CONTENT, 1f))
}

private fun Page.iconButton(label: String, icon: Icon, action: () -> Unit): Button = plain("", action).apply {
    contentDescription = words[label]
    withIcon(this, icon)
    setPaddingRelative(dp(13), 0, 0, 0)
    layoutParams = LinearLayout.LayoutParams(dp(48), WRAP_CONTENT).apply { marginStart = dp(4) }
}
