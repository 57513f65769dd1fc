package org.medproof

/**
 * Returns the text with control, formatting and line-breaking characters replaced by visible ones.
 *
 * Call it before showing a name from the ledger or text from a scan: a bidirectional override can make "1 mg" read as another dose.
 */
fun printable(text: String): String = buildString {
    text.codePoints().forEach { appendCodePoint(visible(it)) }
}

private fun visible(codePoint: Int): Int = when {
    codePoint < ' '.code -> CONTROL_PICTURES + codePoint
    Character.getType(codePoint).toByte() in HIDDEN_CATEGORIES -> REPLACEMENT_CHARACTER
    else -> codePoint
}

private const val CONTROL_PICTURES: Int = 0x2400
private const val REPLACEMENT_CHARACTER: Int = 0xFFFD
private val HIDDEN_CATEGORIES: Set<Byte> = setOf(
    Character.CONTROL,
    Character.FORMAT,
    Character.LINE_SEPARATOR,
    Character.PARAGRAPH_SEPARATOR,
    Character.SURROGATE,
)
