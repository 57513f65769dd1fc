package org.medproof.app.screens

import org.medproof.app.App
import org.medproof.app.Network
import org.medproof.app.Page
import org.medproof.app.Screen
import org.medproof.app.Words

/** The registers that this phone knows: which one new scans are checked with, and the way back. */
class Registers : Screen() {
    override fun title(words: Words) = words["app.registers"]

    override fun draw(page: Page, app: App): Unit = page.run {
        title(words["app.registers"])
        text(words["app.registersDetail"])
        main(words["scanCode"]) { app.go(Scanning(null)) }
        app.networks.all().forEach { card(app, it) }
    }

    private fun Page.card(app: App, network: Network) {
        tile {
            heading(network.name, above = 0)
            pairs(listOf(words["fingerprint"] to grouped(network.info?.fingerprint.orEmpty()), words["aboutServers"] to network.nodes.joinToString("\n")))
            if (network.id == app.networks.chosen) hint(words["app.registerUsed"])
            else plain(words["app.registerUse"]) { app.use(network.id) }.contentDescription = "${words["app.registerUse"]}: ${network.name}"
            if (!network.isOwn) remove(app, network)
        }
    }

    private fun Page.remove(app: App, network: Network) {
        val packs = app.cabinet.all().filter { it.network == network.id }
        val label = if (packs.isEmpty()) words["cabinetRemove"] else words["app.registerRemove", "count" to packs.size]
        link(label) {
            packs.forEach { app.cabinet.remove(it.id) }
            app.networks.remove(network.id)
            app.use(app.networks.chosen)
        }.contentDescription = "$label: ${network.name}"
    }
}

/** Names the register that something was checked with, where it is not the one that came with the app. */
internal fun Page.register(network: Network) {
    if (!network.isOwn) pairs(listOf(words["aboutRegister"] to network.name))
}
