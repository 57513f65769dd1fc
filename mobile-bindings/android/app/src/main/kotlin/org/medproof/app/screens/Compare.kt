package org.medproof.app.screens

import android.graphics.Typeface
import org.medproof.Outcome
import org.medproof.app.App
import org.medproof.app.Pack
import org.medproof.app.Page
import org.medproof.app.Screen
import org.medproof.app.Words
import org.medproof.app.shown

/** Asks the person to compare a typed code with the pack before a mismatch is reported as a problem. */
class Compare(private val pack: Pack, private val answer: Outcome.Answered) : Screen() {
    override fun title(words: Words) = words["confirmTitle"]

    override fun draw(page: Page, app: App): Unit = page.run {
        title(title(words))
        text(words[if (answer.verdict.axes.identifier == "registered") "confirmMismatch" else "confirmIntro"])
        val lines = answer.reading?.run {
            listOf("codeSerial" to serial, "codeLot" to lot, "codeUnit" to sscc, "codeProduct" to products.firstOrNull()?.substringAfter(':'))
        }
        tile {
            lines.orEmpty().forEach { (name, value) ->
                if (value == null) return@forEach
                hint(words[name])
                // In groups, for the eye alone.
                text(shown(value).chunked(4).joinToString(" "), 26f, above = 0).apply {
                    typeface = Typeface.create(Typeface.MONOSPACE, Typeface.BOLD)
                    contentDescription = shown(value)
                }
            }
            answer.reading?.expiryDay?.let { pairs(listOf(words["codeExpiry"] to words.day(it))) }
        }
        hint(words["confirmAlike"])
        main(words["confirmYes"]) { app.replace(Answer(pack.copy(scan = answer.code ?: pack.scan, typed = null, isCompared = true))) }
        plain(words["confirmNo"]) { app.replace(TypeCode(pack.carried, pack.typed)) }
    }
}
