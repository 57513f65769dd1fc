package org.medproof.app

import java.net.URI
import java.net.URISyntaxException

/**
 * What the QR code of a register says: where a node is, and the fingerprint of the trust file that belongs to the register.
 *
 * `https://NODE/#network=FINGERPRINT`, so that any other scanner opens the node's page. `&certificate=SHA-256` follows where nobody but
 * the node itself vouches for its certificate, as in a demonstration.
 */
class Invitation(val node: String, val fingerprint: String, val certificate: String?) {
    companion object {
        private val FORM = Regex("(https?://[A-Za-z0-9.-]+(?::[0-9]{1,5})?)/#network=([0-9a-f]{20})(?:&certificate=([0-9a-f]{64}))?")

        /** The invitation in the text of a scan; nothing if it is none. */
        fun of(scan: String): Invitation? = FORM.matchEntire(withoutSymbology(scan))?.run {
            Invitation(groupValues[1], groupValues[2], groupValues[3].ifEmpty { null })
        }?.takeIf { hostOf(it.node) != null }
    }
}

/** The name or number of the machine in a node's address: certificates are for that. */
internal fun hostOf(node: String): String? = try {
    URI(node).takeIf { it.rawUserInfo == null }?.host?.let(::canonicalHost)
} catch (_: URISyntaxException) {
    null
}

/** Returns one spelling for all that name the same host. */
internal fun canonicalHost(host: String): String = host.lowercase().removeSuffix(".")
