package org.medproof.app

import org.medproof.AnchorInfo
import org.medproof.Client
import org.medproof.ClientException
import org.medproof.chainKey
import org.medproof.printable
import java.io.File

/** A register: its trust file is all that is trusted, its nodes are all that is asked, and `folder` has what is remembered of both. */
class Network(
    /** The fingerprint of its first trust file; empty for the register that came with the app. */
    val id: String,
    val anchor: ByteArray,
    val nodes: List<String>,
    val folder: File,
    /** The address of the official lookup for medicines that are not in this register. */
    val officialLookup: String? = null,
) {
    val isOwn get() = id.isEmpty()

    /** What the trust file says of itself. */
    val info: AnchorInfo? by lazy { infoOf(anchor) }

    /** What people call it. */
    val name: String get() = printable(info?.name ?: id)

    /** Returns true if the trust file `other` names this register's chain. */
    fun sharesChainWith(other: ByteArray): Boolean = info != null && chainKey(anchor) == chainKey(other)
}

/** The file with the verifier's state, in a register's folder. */
internal const val MEMORY_FILE = "medproof.memory"

/** What a trust file says of itself; nothing if it is none. */
internal fun infoOf(anchor: ByteArray): AnchorInfo? = try {
    Client(anchor).use { it.anchor() }
} catch (_: ClientException) {
    null
}
