package org.medproof.app

import org.medproof.ProductInfo
import org.medproof.printable

/** What a product is called, as it was proved. */
data class Medicine(val english: String, val chinese: String, val strength: String, val packSize: String) {
    constructor(product: ProductInfo) : this(product.nameEn, product.nameZh, product.strength, product.packSize)

    /** Name, strength and pack in one line; nothing where no name was proved. */
    fun inWords(words: Words): String? = wholeName(words)?.replace(PARTED, "\u00A0")

    private fun wholeName(words: Words): String? {
        val name = words.name(english, chinese).ifEmpty { return null }
        val medicine = listOf(name, printable(strength)).filter(String::isNotEmpty).joinToString(" ")
        if (packSize.isEmpty()) return medicine
        val label = if (packSize.all(Char::isDigit)) "medicineCount" else "medicinePack"
        return words[label, "medicine" to medicine, "pack" to printable(packSize)]
    }

    private companion object {
        /** Before a unit, and before the last number: a line does not end there. */
        val PARTED = Regex("(?<=[0-9]) (?=\\p{L})| (?=[0-9]+$)")
    }
}
