package org.medproof.app.screens

import android.graphics.Typeface
import org.medproof.Outcome
import org.medproof.app.App
import org.medproof.app.Pack
import org.medproof.app.Page
import org.medproof.app.Screen
import org.medproof.app.Words
import org.medproof.app.shown

/** What was typed is nowhere in the register: a person compares it with the pack before anything bad is said. */
class Compare(private val pack: Pack, private val answer: Outcome.Answered) : Screen() {
    override fun title(words: Words) = words.say("identifier.typed").title

    override fun draw(page: Page, app: App): Unit = page.run {
        title(title(words))
        text(words["confirmIntro"])
        val lines = answer.reading?.run {
            listOf("codeSerial" to serial, "codeLot" to lot, "codeUnit" to sscc, "codeProduct" to products.firstOrNull()?.substringAfter(':'))
        }
        framed(colours.line) {
            lines.orEmpty().forEach { (name, value) ->
                if (value == null) return@forEach
                hint(words[name])
                // In groups, for the eye alone.
                text(shown(value).chunked(4).joinToString(" "), 26f, above = 0).apply {
                    typeface = Typeface.create(Typeface.MONOSPACE, Typeface.BOLD)
                    contentDescription = shown(value)
                }
            }
        }
        hint(words["confirmAlike"])
        main(words["confirmYes"]) { app.replace(Answer(pack.with(scan = answer.code ?: pack.scan, typed = null, isCompared = true))) }
        plain(words["confirmNo"]) { app.replace(TypeCode(pack.carried, pack.typed)) }
    }
}
