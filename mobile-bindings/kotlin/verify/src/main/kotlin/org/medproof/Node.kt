package org.medproof

import java.io.ByteArrayOutputStream
import java.io.IOException
import java.io.InputStream
import java.net.HttpURLConnection
import java.net.SocketTimeoutException
import java.net.URI
import java.util.zip.GZIPInputStream

/** Carries a question to its node. What that sends is bytes; nothing here believes them. */
internal fun Question.send(timeoutMs: Int): Reply {
    val connection = open()
    return try {
        send(connection, timeoutMs).reply
    } catch (broken: IOException) {
        Reply.Broken(broken.describe())
    }
}

/** Creates the connection for a request, without using the network yet. */
internal fun Question.open() = URI(url).toURL().openConnection() as HttpURLConnection

internal fun Exception.describe() = printable(message ?: javaClass.simpleName)

internal class ResponseTooLargeException(maxBytes: Int) : IOException("more than $maxBytes bytes")

/** A reply, and the time for which a busy node wants no more requests. */
internal class Received(val reply: Reply, val pauseMs: Long? = null)

/** Sends the request and closes the connection. Throws [IOException] if no complete response arrives. */
internal fun Question.send(connection: HttpURLConnection, baseTimeoutMs: Int): Received {
    val timeouts = 1L + ((body?.size ?: 0) - 1) / BYTES_PER_TIMEOUT
    val timeoutMs = (baseTimeoutMs * timeouts).coerceAtMost(Int.MAX_VALUE.toLong()).toInt()
    val isLarge = listOf("/v1/leaflets/", "/v1/safety").any { it in url.substringBefore('?') }
    val deadline = System.nanoTime() + timeoutMs * 1_000_000L * (if (isLarge) DOWNLOAD_TIMEOUT_FACTOR else 1)
    connection.connectTimeout = timeoutMs
    connection.readTimeout = timeoutMs
    // A node that sends the client elsewhere would choose who learns what is asked.
    connection.instanceFollowRedirects = false
    connection.useCaches = false
    if (isLarge) connection.setRequestProperty("Accept-Encoding", "gzip")
    return try {
        body?.let(connection::post)
        val status = connection.responseCode
        if (status in 200..299) {
            Received(Reply.Answered(connection.whole(mostBytes.toInt(), deadline)))
        } else {
            val pauseMs = if (status == 429 || status == 503) connection.retryAfterMs() else null
            Received(refusal(status, connection.errorStream, deadline), pauseMs)
        }
    } finally {
        connection.disconnect()
    }
}

private fun HttpURLConnection.post(body: ByteArray) {
    doOutput = true
    setRequestProperty("Content-Type", "application/json")
    outputStream.use { it.write(body) }
}

private fun HttpURLConnection.whole(most: Int, deadline: Long): ByteArray {
    val sent = inputStream.use { it.readBounded(most, deadline) }
    if (sent.size < contentLengthLong) throw IOException("broke off after ${sent.size} of $contentLengthLong bytes")
    if (!contentEncoding.equals("gzip", ignoreCase = true)) return sent
    return GZIPInputStream(sent.inputStream()).use { it.readBounded(most, deadline) }
}

/** Reads `Retry-After`, which has seconds or a date (RFC 9110 section 10.2.3). */
private fun HttpURLConnection.retryAfterMs(): Long? {
    val header = getHeaderField("Retry-After") ?: return null
    val waitMs = if (header.all { it in '0'..'9' }) {
        header.toDoubleOrNull()?.times(1_000)?.toLong()
    } else {
        getHeaderFieldDate("Retry-After", -1).takeIf { it >= 0 }?.minus(System.currentTimeMillis())
    }
    return waitMs?.coerceIn(MIN_PAUSE_MS, MAX_PAUSE_MS)
}

/** Nothing of a refusal is believed: two members are picked out, where the platforms share no JSON library. */
private fun refusal(status: Int, document: InputStream?, deadline: Long): Reply {
    val text = try {
        document?.use { it.readBounded(MAX_REFUSAL_BYTES, deadline) }?.decodeToString().orEmpty()
    } catch (_: IOException) {
        ""
    }
    val (code, bits) = listOf(CODE, BITS).map { it.find(text)?.groupValues?.get(1) }
    return Reply.Refused(status.toUShort(), code, bits?.toUInt())
}

/** Reads no more than an answer can be, and no longer than the timeout in all. */
private fun InputStream.readBounded(most: Int, deadline: Long): ByteArray {
    val bytes = ByteArrayOutputStream()
    val buffer = ByteArray(8_192)
    while (true) {
        val count = read(buffer)
        if (count < 0) return bytes.toByteArray()
        bytes.write(buffer, 0, count)
        if (bytes.size() > most) throw ResponseTooLargeException(most)
        if (System.nanoTime() > deadline) throw SocketTimeoutException("too slow")
    }
}

/** A leaflet, a picture or the safety list may take this many timeouts while bytes keep arriving. */
private const val DOWNLOAD_TIMEOUT_FACTOR = 15

/** About 1,000 codes. A proof for more of them gets more time. */
private const val BYTES_PER_TIMEOUT = 50_000

/** A longer pause would keep recalls from the device. */
private const val MAX_PAUSE_MS = 60_000L
private const val MIN_PAUSE_MS = 1_000L
private const val MAX_REFUSAL_BYTES = 64 * 1_024
private val CODE = Regex("\"type\"[ \t\r\n]*:[ \t\r\n]*\"([a-z0-9.-]{1,100})\"")
private val BITS = Regex("\"bits\"[ \t\r\n]*:[ \t\r\n]*([0-9]{1,3})(?![0-9A-Za-z_])")
