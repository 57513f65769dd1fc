package org.medproof

import java.io.ByteArrayOutputStream
import java.util.zip.GZIPOutputStream
import kotlin.test.Test
import kotlin.test.assertContentEquals
import kotlin.test.assertEquals
import kotlin.test.assertIs

/** Compressed responses to requests for leaflets. */
class GzipTest {
    private val text = ByteArray(1_000) { 7 }

    @Test
    fun aLeafletIsDecompressedUpToTheSizeLimit() {
        assertContentEquals(text, assertIs<Reply.Answered>(replyTo(gzip(text))).body)
        assertEquals("more than 1000 bytes", assertIs<Reply.Broken>(replyTo(gzip(text + text))).cause)
    }

    @Test
    fun damagedGzipIsAFailedRequest() {
        for (body in listOf(gzip(text).copyOf(15), text)) assertIs<Reply.Broken>(replyTo(body))
    }

    private fun replyTo(body: ByteArray): Reply {
        val server = Server { exchange ->
            if (exchange.requestHeaders.getFirst("Accept-Encoding") == "gzip") exchange.responseHeaders.add("Content-Encoding", "gzip")
            exchange.send(200, body)
        }
        return server.use { Question(it.address, "${it.address}/v1/leaflets/proof", null, text.size.toUInt()).send(60_000) }
    }

    private fun gzip(content: ByteArray) = ByteArrayOutputStream().apply { GZIPOutputStream(this).use { it.write(content) } }.toByteArray()
}
