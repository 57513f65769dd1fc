package org.medproof.app.screens

import android.text.TextUtils
import org.medproof.app.App
import org.medproof.app.Icon
import org.medproof.app.Page
import org.medproof.app.Screen
import org.medproof.app.Words
import org.medproof.app.leaflet.LeafletContent
import org.medproof.app.leaflet.TextBlock

/** A leaflet's headings. `onChoose` gets the index of the chosen block, or null for the top. */
internal class LeafletContents(private val content: LeafletContent, private val onChoose: (Int?) -> Unit) : Screen() {
    override fun title(words: Words) = words["leaflet.contents"]

    override fun draw(page: Page, app: App): Unit = page.run {
        val choose = { index: Int? ->
            onChoose(index)
            app.back()
        }
        title(words["leaflet.contents"])
        menu {
            row(words["app.leafletTop"], Icon.UP) { choose(null) }
            for ((index, block) in content.blocks.withIndex()) {
                if (block !is TextBlock || block.level == 0) continue
                row("", null) { choose(index) }.apply {
                    text = TextUtils.concat(block.marker, " ", block.text).trim()
                    textLocale = content.locale
                    setPaddingRelative(dp(12) * (block.level - 1), paddingTop, 0, paddingBottom)
                }
            }
        }
        plain(words["back"], app::back)
    }
}
