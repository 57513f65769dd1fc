package org.medproof.app.screens

import org.medproof.AnchorInfo
import org.medproof.app.App
import org.medproof.app.Page
import org.medproof.app.Screen
import org.medproof.app.Words

/** Whom this app trusts, whom it asks, and what leaves the phone. */
class About : Screen() {
    private var trusted: AnchorInfo? = null

    override fun title(words: Words) = words["app.aboutTitle"]

    override fun draw(page: Page, app: App): Unit = page.run {
        title(words["app.aboutTitle"])
        text(words["app.aboutWhat"])
        val anchor = trusted ?: return ask(app)
        pairs(listOf(
            words["fingerprint"] to grouped(anchor.fingerprint),
            words["aboutRegister"] to anchor.name,
            words["aboutServers"] to app.medproof.network.nodes.joinToString("\n"),
        ))
        hint(words["aboutCompare"])
        link(words["app.registers"]) { app.go(Registers()) }
        heading(words["aboutPrivacy"])
        text(words["app.aboutPrivacyDetail"])
        val policy = into.context.assets.open("privacy.txt").reader().use { it.readText() }
        if (policy.isNotEmpty()) link(words["app.privacyPolicy"]) { app.browse(policy) }
        folded(words["app.licences"]) { text(words["app.licencesDetail"]) }
    }

    private fun ask(app: App) {
        app.medproof.ask({ trusted() }) { result ->
            trusted = result.getOrNull() ?: return@ask
            redraw()
        }
    }
}
