package org.medproof.app.screens

import org.medproof.app.App
import org.medproof.app.Pack
import org.medproof.app.Page
import org.medproof.app.Screen
import org.medproof.app.Words
import org.medproof.parseScan

/** A code whose readings the ledger did not settle: a person compares those with the pack. */
class ChooseReading(private val pack: Pack, private val codes: List<String>) : Screen() {
    override fun title(words: Words) = words["readingTitle"]

    override fun draw(page: Page, app: App): Unit = page.run {
        title(words["readingTitle"])
        text(words["readingIntro"])
        for (code in codes.take(MOST)) {
            val reading = parseScan(code, false).readings.firstOrNull() ?: continue
            // What tells a reading from the others stands first.
            val lines = words.pairs(reading).run { drop(1) + take(1) }
            plain(lines.joinToString("\n") { (name, value) -> "$name $value" }) {
                app.replace(Answer(pack.copy(scan = code, typed = null, isCompared = true)))
            }
        }
        // Without a choice the answer stays what it is: that the code can be read in several ways.
        link(words["readingNone"]) { app.replace(Answer(pack.copy(isCompared = true))) }
    }

    private companion object {
        /** More than these nobody compares. */
        const val MOST = 4
    }
}
