package org.medproof

import kotlinx.coroutines.CompletableDeferred
import kotlinx.coroutines.CoroutineStart.UNDISPATCHED
import kotlinx.coroutines.async
import kotlinx.coroutines.cancelAndJoin
import kotlinx.coroutines.channels.Channel
import kotlinx.coroutines.delay
import kotlinx.coroutines.runBlocking
import java.net.HttpURLConnection
import java.util.concurrent.atomic.AtomicInteger
import kotlin.test.Test
import kotlin.test.assertEquals
import kotlin.test.assertFailsWith
import kotlin.test.assertIs
import kotlin.test.assertNull

/** Shared requests, the queue, `Retry-After` and API keys. */
class ConcurrencyTest {
    private val replay = Replay.ofRecall()
    private val scan = replay.scans.single()
    private val sent = Channel<String>(Channel.UNLIMITED)
    private val release = CompletableDeferred<Unit>()
    private val medproof = replay.connect { question ->
        sent.send(question.url)
        release.await()
        replay.send(question)
    }

    @Test
    fun aSharedRequestSurvivesItsFirstCaller(): Unit = runBlocking {
        val first = async { medproof.check(scan) }
        sent.receive()
        val second = async { medproof.check(scan) }
        delay(200)
        assertNull(sent.tryReceive().getOrNull())
        first.cancelAndJoin()
        release.complete(Unit)
        assertEquals(Tone.BAD, second.await().tone)
    }

    @Test
    fun aFinishedRequestIsNotCached(): Unit = runBlocking {
        release.complete(Unit)
        repeat(2) { medproof.leafletPicture("0".repeat(64)) }
        assertEquals(sent.tryReceive().getOrThrow(), sent.tryReceive().getOrThrow())
    }

    @Test
    fun theQueueIsBoundedAndCanBeLeft(): Unit = runBlocking {
        val running = List(32) { async { medproof.leafletPicture("$it".padStart(64, '0')) } }
        repeat(running.size) { sent.receive() }
        val waiting = List(10_000) { async(start = UNDISPATCHED) { medproof.check(scan) } }
        assertEquals("verifier.busy", assertFailsWith<MedProofException> { medproof.withLanguage("zh").check(scan) }.code)
        waiting.forEach { it.cancelAndJoin() }
        val next = async(start = UNDISPATCHED) { medproof.check(scan) }
        assertNull(sent.tryReceive().getOrNull())
        release.complete(Unit)
        assertEquals(Tone.BAD, next.await().tone)
    }

    @Test
    fun aShortPauseRepeatsTheRequest(): Unit = runBlocking {
        val count = AtomicInteger()
        busyServer("1") { if (count.incrementAndGet() == 1) 503 else 200 }.use { server ->
            assertIs<Reply.Answered>(HttpTransport(60_000).send(get(server.address)))
        }
    }

    @Test
    fun aLongPauseStopsOnlyItsKindOfRequest(): Unit = runBlocking {
        val paths = listOf("/v1/buckets/8/aa", "/v1/proofs?pack=1", "/v1/proofs?lot=1", "/v1/buckets/8/bb", "/v1/proofs?pack=2")
        for ((header, count) in listOf("9".repeat(30) to 3, "Fri, 01 Jan 2100 00:00:00 GMT" to 3, "soon" to 5)) {
            val transport = HttpTransport(20_000)
            busyServer(header) { 429 }.use { server ->
                for (path in paths) assertEquals(Reply.Refused(429u, null, null), transport.send(get(server.address, path)))
                assertEquals(paths.take(count), server.asked)
            }
        }
    }

    @Test
    fun aLargeRequestGetsMoreTime(): Unit = runBlocking {
        val connections = mutableListOf<HttpURLConnection>()
        val transport = HttpTransport(20_000) { connections += it }
        Server { it.send(200, it.requestBody.readBytes().copyOf(1)) }.use { server ->
            for (size in listOf(50_000, 50_001)) transport.send(get(server.address).copy(body = ByteArray(size)))
        }
        assertEquals(listOf(20_000, 40_000), connections.map { it.readTimeout })
    }

    @Test
    fun aKeyGoesOnlyToItsNode(): Unit = runBlocking {
        Server { it.send(200, it.requestHeaders.getFirst("Authorization").orEmpty().toByteArray()) }.use { server ->
            val node = server.address
            val others = mapOf(node.dropLast(1) to "port", node.replace("http", "https") to "scheme", "$node/c" to "a\nb")
            val transport = HttpTransport(60_000, others + ("$node/a/" to "secret\n"))
            val replies = listOf("/a", "/ab", "/a/b", "/c", "").map { transport.send(get(node + it)) as Reply.Answered }
            assertEquals(listOf("Bearer secret", "", "", "", ""), replies.map { it.body.decodeToString() })
        }
    }

    @Test
    fun connectChecksTheKeys() {
        val node = "https://a.example"
        fun connect(key: Pair<String, String>) =
            MedProof.connect(Replay.anchor, listOf(node), transport = HttpTransport(apiKeys = mapOf(key)))
        connect("https://A.example:443/" to "secret\n").close()
        for (key in listOf("https://b.example" to "secret", "https://[" to "secret", node to " ", node to "a\nb", node to "密钥")) {
            assertEquals("argument.api-keys", assertFailsWith<MedProofException> { connect(key) }.code)
        }
    }

    private fun get(node: String, path: String = "/v1/proofs") = Question(node, node + path, null, 100u)

    private fun busyServer(retryAfter: String, status: () -> Int) = Server {
        it.responseHeaders.add("Retry-After", retryAfter)
        it.send(status())
    }
}
