package org.medproof.app

import android.text.Editable
import android.text.TextWatcher
import android.text.method.ReplacementTransformationMethod
import android.widget.EditText
import org.medproof.printable

/** Calls `act` after every change of the text. */
fun EditText.onChange(act: () -> Unit): Unit = addTextChangedListener(
    object : TextWatcher {
        override fun beforeTextChanged(text: CharSequence?, start: Int, count: Int, after: Int) = Unit

        override fun onTextChanged(text: CharSequence?, start: Int, before: Int, count: Int) = Unit

        override fun afterTextChanged(text: Editable?) = act()
    },
)

/** Shows the control characters in a field as symbols. The text keeps them, because they separate the parts of a code. */
internal object VisibleControls : ReplacementTransformationMethod() {
    private val controls = (('\u0000'..'\u001F') + ('\u007F'..'\u009F') + ('\u202A'..'\u202E') + ('\u2066'..'\u2069') - '\n').toCharArray()
    private val symbols = printable(String(controls)).toCharArray()

    override fun getOriginal(): CharArray = controls

    override fun getReplacement(): CharArray = symbols
}
