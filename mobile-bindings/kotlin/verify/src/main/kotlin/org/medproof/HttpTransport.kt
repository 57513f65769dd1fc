package org.medproof

import kotlinx.coroutines.Dispatchers
import kotlinx.coroutines.asExecutor
import kotlinx.coroutines.delay
import kotlinx.coroutines.suspendCancellableCoroutine
import java.net.HttpURLConnection

/**
 * The platform's HTTP client. It obeys `Retry-After`, and repeats a request if the wait fits into `timeoutMs`.
 *
 * `apiKeys` has keys by node address, for servers. `configure` prepares each connection, for example with a pinned certificate.
 */
class HttpTransport(
    private val timeoutMs: Int = DEFAULT_TIMEOUT_MS,
    apiKeys: Map<String, String>,
    private val configure: (HttpURLConnection) -> Unit = {},
) : Transport {
    constructor(timeoutMs: Int = DEFAULT_TIMEOUT_MS, configure: (HttpURLConnection) -> Unit = {}) : this(timeoutMs, emptyMap(), configure)

    constructor() : this(DEFAULT_TIMEOUT_MS)

    private class Pause(val refusal: Reply, val untilMs: Long)

    internal val apiKeys = ApiKeys(apiKeys)

    /** The latest refusal with `Retry-After` for each node and kind of request. Packs and batches have separate quotas. */
    private val paused = HashMap<String, Pause>()

    override suspend fun send(question: Question): Reply {
        val kind = question.url.substringBefore('=').replaceAfter("v1/buckets", "")
        val endMs = monotonicMs() + timeoutMs
        while (true) {
            val pause = synchronized(paused) { paused[kind] }
            if (pause != null && pause.untilMs > monotonicMs()) {
                if (pause.untilMs > endMs) return pause.refusal
                delay(pause.untilMs - monotonicMs())
            } else {
                val received = sendOnce(question)
                val pauseMs = received.pauseMs ?: return received.reply
                synchronized(paused) {
                    paused.values.removeAll { it.untilMs <= monotonicMs() }
                    paused[kind] = Pause(received.reply, monotonicMs() + pauseMs)
                }
            }
        }
    }

    private suspend fun sendOnce(question: Question): Received = suspendCancellableCoroutine { continuation ->
        val connection = question.open()
        apiKeys.keyFor(question.url)?.let { connection.setRequestProperty("Authorization", "Bearer $it") }
        configure(connection)
        val executor = Dispatchers.IO.asExecutor()
        // Closing can block, and the thread that cancels is often the main thread.
        continuation.invokeOnCancellation { executor.execute { runCatching(connection::disconnect).getOrDefault(Unit) } }
        executor.execute {
            if (continuation.isActive) continuation.resumeWith(runCatching { question.send(connection, timeoutMs) })
        }
    }
}

private fun monotonicMs() = System.nanoTime() / 1_000_000

private const val DEFAULT_TIMEOUT_MS = 4_000
