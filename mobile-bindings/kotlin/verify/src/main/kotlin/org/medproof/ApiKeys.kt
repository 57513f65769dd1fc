package org.medproof

import java.net.URI

/** API keys by the address of their node. */
internal class ApiKeys(keys: Map<String, String>) {
    private val keys = keys.map { (node, key) -> baseUrl(node) to key.trim() }

    /** Returns true if every key is well-formed and belongs to one of `nodes`. */
    fun areValid(nodes: List<String>) = keys.all { (node, key) -> isWellFormed(key) && node in nodes.mapNotNull(::baseUrl) }

    /** Returns the key of the node that serves `url`. Skips a malformed key, which the HTTP client's error would quote. */
    fun keyFor(url: String): String? =
        keys.find { (node, key) -> node != null && baseUrl(url).orEmpty().startsWith(node + "v1/") && isWellFormed(key) }?.second

    private fun isWellFormed(key: String) = key.isNotEmpty() && key.all { it in '!'..'~' }

    private fun baseUrl(address: String): String? {
        val url = runCatching { URI(address).toURL() }.getOrNull() ?: return null
        val port = if (url.port < 0) url.defaultPort else url.port
        return "${url.protocol}://${url.host.lowercase()}:$port${url.path.trimEnd('/')}/"
    }
}
