package org.medproof.app

import android.content.Context
import org.medproof.FileMemory
import java.io.File

/** The register that came with the app, and those that a person added: a folder for each, which no backup takes. */
class Networks(private val context: Context) {
    private val folder = File(context.noBackupFilesDir, "networks")
    private val settings get() = context.getSharedPreferences("settings", Context.MODE_PRIVATE)

    /** The register that new scans are checked with. */
    var chosen: String
        get() = settings.getString(CHOSEN, null).orEmpty()
        set(id) = settings.edit().putString(CHOSEN, id).apply()

    /** All of them, the app's own first. */
    fun all(): List<Network> = listOf(own()) + folder.list().orEmpty().sorted().mapNotNull(::find)

    /** The register with this name; nothing if it was removed. */
    fun find(id: String): Network? {
        if (id.isEmpty()) return own()
        val place = File(folder, id)
        val (anchor, about) = File(place, ANCHOR) to File(place, ABOUT)
        if (!anchor.exists() || !about.exists()) return null
        val (node, certificate) = about.readLines() + ""
        if (certificate.isNotEmpty()) take(node, certificate)
        return Network(id, anchor.readBytes(), listOf(node), place)
    }

    /** The trust file that belongs to an invitation, as its node sends it; nothing if the node sends another one. */
    fun trustFile(invitation: Invitation): ByteArray? {
        invitation.certificate?.let { take(invitation.node, it) }
        return asked("${invitation.node}/v1/anchor").takeIf { infoOf(it)?.fingerprint == invitation.fingerprint }
    }

    /** Returns the added registers whose trust file [add] would replace. Any file can claim their chain, so ask the person first. */
    fun replacedBy(anchor: ByteArray): List<Network> = addedOfChain(anchor).filterNot { it.anchor.contentEquals(anchor) }

    /** Adds a register, or renews the added ones of its chain, which keep their packs and memory. Returns the ID to use. */
    fun add(invitation: Invitation, anchor: ByteArray): String {
        val ids = addedOfChain(anchor).map { it.id }.ifEmpty { listOf(invitation.fingerprint) }
        val ownMemory = own().takeIf { it.sharesChainWith(anchor) }?.let { FileMemory(File(it.folder, MEMORY_FILE)).load() }
        for (id in ids) {
            val place = File(folder, id).apply { mkdirs() }
            val memory = File(place, MEMORY_FILE)
            if (ownMemory != null && !memory.exists()) FileMemory(memory).save(ownMemory)
            FileMemory(File(place, ANCHOR)).save(anchor)
            FileMemory(File(place, ABOUT)).save("${invitation.node}\n${invitation.certificate.orEmpty()}".encodeToByteArray())
            Medproof.forget(id)
        }
        return if (chosen in ids) chosen else ids.first()
    }

    /** Forgets a register that was added, and all that was remembered of it. */
    fun remove(id: String) {
        require(id.isNotEmpty()) { "the app's own register stays" }
        if (chosen == id) chosen = ""
        Medproof.forget(id)
        File(folder, id).deleteRecursively()
    }

    private fun addedOfChain(anchor: ByteArray) = all().filter { !it.isOwn && it.sharesChainWith(anchor) }

    /** Lets a node show a certificate of its own making. No code that somebody scans may do so for a node that came with the app. */
    private fun take(node: String, certificate: String) {
        val host = hostOf(node) ?: return
        val isOwn = own().nodes.any { it.startsWith("https://") && hostOf(it) == host }
        if (!isOwn) Certificates.take(host, certificate)
    }

    private fun own(): Network = context.assets.run {
        val nodes = open("nodes.txt").reader().useLines { lines -> lines.map(String::trim).filter(String::isNotEmpty).toList() }
        val lookup = open("lookup.txt").reader().use { it.readText() }.ifEmpty { null }
        Network("", open(ANCHOR).use { it.readBytes() }, nodes, context.noBackupFilesDir, lookup)
    }

    private companion object {
        const val CHOSEN = "network"
        const val ANCHOR = "anchor.mpanchor"
        const val ABOUT = "node.txt"
    }
}
