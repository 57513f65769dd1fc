package org.medproof.app.screens

import org.medproof.app.App
import org.medproof.app.Invitation
import org.medproof.app.Page
import org.medproof.app.Screen
import org.medproof.app.Words
import org.medproof.app.say

/** The code of another register was scanned: a person compares its fingerprint before anybody is asked. */
class Invited(private val invitation: Invitation) : Screen() {
    private var problem: ((Words) -> String)? = null

    override fun title(words: Words) = words["app.inviteTitle"]

    override fun draw(page: Page, app: App): Unit = page.run {
        title(words["app.inviteTitle"])
        text(words["app.inviteDetail"])
        pairs(listOf(words["fingerprint"] to grouped(invitation.fingerprint), words["aboutServers"] to invitation.node))
        val told = told(problem?.invoke(words).orEmpty())
        main(words["app.inviteYes"]) {
            told.say(words["checking"])
            take(app)
        }
        plain(words["app.inviteNo"]) { app.home() }
    }

    private fun take(app: App) = app.medproof.beside({ app.networks.trustFile(invitation) }) { sent ->
        val anchor = sent.getOrNull()
        problem = { if (sent.isFailure) it.say("answer.failed.no-answer").title else it["app.inviteOther"] }
        if (anchor == null) return@beside redraw()
        val replaced = app.networks.replacedBy(anchor).firstOrNull()
        if (replaced == null) {
            val id = app.networks.add(invitation, anchor)
            host?.use(id)
        } else {
            host?.go(ConfirmRenewal(invitation, anchor, replaced.name))
        }
    }
}

/** The question before a new trust file takes over an added register and its saved packs. */
private class ConfirmRenewal(private val invitation: Invitation, private val anchor: ByteArray, private val registerName: String) : Screen() {
    override fun title(words: Words) = words["app.renewTitle"]

    override fun draw(page: Page, app: App): Unit = page.run {
        title(words["app.renewTitle"])
        text(words["app.renewDetail", "name" to registerName])
        pairs(listOf(words["fingerprint"] to grouped(invitation.fingerprint), words["aboutServers"] to invitation.node))
        main(words["app.renewYes"]) { app.use(app.networks.add(invitation, anchor)) }
        plain(words["app.renewNo"]) { app.home() }
    }
}

/** A fingerprint in groups, so that two people can compare it aloud. */
internal fun grouped(fingerprint: String) = fingerprint.chunked(4).joinToString(" ")
