package org.medproof.app.answer

import org.medproof.Assessment
import org.medproof.app.Page
import org.medproof.app.Screen
import org.medproof.app.Slot
import org.medproof.app.onChange

/** The field for the printed batch. Its text and result survive a redraw of the screen. */
internal class TypedBatch(screen: Screen) {
    private val expiry = ExpiryTimer(screen)
    private var typed = ""
    private var isCompared = false

    /** Draws the field if the code names no batch and some batches have a warning. */
    fun draw(page: Page, answer: Assessment) {
        val item = answer.item ?: return
        if (item.batch != null || !BATCH_WARNING.containsMatchIn(answer.code)) return
        val input = page.field(page.words["printedBatch"], page.words["printedBatchHint"], typed)
        lateinit var result: Slot
        page.plain(page.words["compareBatch"]) {
            isCompared = true
            result.show { comparison(answer) }
            result.reveal()
        }
        result = Slot(page, isLive = true)
        if (isCompared) result.show { comparison(answer) }
        input.onChange {
            typed = input.text.toString()
            isCompared = false
            result.clear()
        }
    }

    private fun Page.comparison(answer: Assessment) {
        val compared = runCatching { words.assessTyped(answer, typed) }.getOrNull()
        expiry.watch(listOfNotNull(compared))
        if (compared == null) {
            strong(words["printedBatchWrong"])
        } else {
            resultTile(compared.tone, compared.headline, compared.lines + listOfNotNull(compared.next?.text))
        }
    }
}

private val BATCH_WARNING = Regex("^answer\\.(listed|batches\\.(?!unchecked))")
