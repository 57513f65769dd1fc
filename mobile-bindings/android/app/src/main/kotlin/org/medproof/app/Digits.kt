package org.medproof.app

import java.text.Normalizer

/** What the digits of a typed code say about themselves. */
class Digits(val code: String, val result: Result, val expected: Int) {
    /** How the digits are: right, or what is wrong with them. */
    enum class Result { RIGHT, WRONG, FEWER, MORE }
}

/** Judges the product code or unit number in what was typed; nothing if there is none to judge. */
fun digitsIn(typed: String): Digits? {
    val text = normal(typed).trim()
    val tagged = Regex("^\\(?(01|00)\\)([0-9 \t\r\n]+)").find(text)
    val plain = text.takeIf(GROUPED_DIGITS::matches).orEmpty()
    val code = (tagged?.groupValues?.get(2) ?: plain).filter { it in '0'..'9' }
    if (code.isEmpty()) return null
    val expected = if (tagged?.groupValues?.get(1) == "00") 18 else 14
    // What stands alone may be a national code or a trace code: only lengths of product codes are judged.
    if (tagged == null && code.length !in setOf(8, 12, 13, 14)) return null
    val isWhole = tagged == null || code.length == expected
    return Digits(code, when {
        !isWhole -> if (code.length < expected) Digits.Result.FEWER else Digits.Result.MORE
        isChecked(code) -> Digits.Result.RIGHT
        else -> Digits.Result.WRONG
    }, expected)
}

/** Whether this is the barcode for a shop's till, scanned or typed. It is the same on all packs of a product. */
fun isShopCode(scan: String): Boolean {
    val code = normal(scan).replace(SEPARATOR, "").replace(Regex("^\\]E[04]"), "")
    return Regex("[0-9]{8}|[0-9]{12,13}").matches(code) && isChecked(code)
}

/** The code of what was typed into fields of their own, as it would be printed. A whole code in the first field stands for all. */
fun scanOfFields(code: String, serial: String, lot: String): String {
    // A trace code is printed in groups. No code has a space in it; a hyphen may belong to a serial number.
    val product = productIn(code)
        ?: return if (GROUPED_DIGITS.matches(normal(code))) normal(code).replace(SEPARATOR, "") else code.trim()
    return listOf("01" to product.padStart(14, '0'), "21" to serial.trim(), "10" to lot.trim())
        .filter { it.second.isNotEmpty() }
        .joinToString("") { (key, value) -> "($key)${value.replace("(", "\\(").replace(")", "\\)")}" }
}

/** A product code as people type it: in groups, and perhaps with its `(01)`. Nothing if more or something else was typed. */
fun productIn(typed: String): String? =
    Regex("(?:\\(01\\))?([0-9]{8}|[0-9]{12,14})").matchEntire(normal(typed).replace(SEPARATOR, ""))?.groupValues?.get(1)

/** The check digit after all of these: GS1 General Specifications, section 7.9.1. */
internal fun checkDigit(digits: String): Int =
    (10 - digits.reversed().mapIndexed { at, digit -> (digit - '0') * if (at % 2 == 0) 3 else 1 }.sum() % 10) % 10

private fun isChecked(code: String) = checkDigit(code.dropLast(1)) == code.last() - '0'

private fun normal(text: String) = Normalizer.normalize(text, Normalizer.Form.NFKC)

private val GROUPED_DIGITS = Regex("[0-9 \t\r\n\\-]+")
private val SEPARATOR = Regex("[ \t\r\n\\-]")
