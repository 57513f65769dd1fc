package org.medproof

import com.google.gson.Gson
import kotlinx.coroutines.Dispatchers
import kotlinx.coroutines.async
import kotlinx.coroutines.cancel
import kotlinx.coroutines.runBlocking
import java.io.File
import java.net.InetAddress
import java.net.ServerSocket
import java.net.SocketTimeoutException
import java.net.URLClassLoader
import java.util.concurrent.Callable
import java.util.concurrent.CancellationException
import kotlin.io.path.createTempDirectory
import kotlin.test.AfterTest
import kotlin.test.Test
import kotlin.test.assertEquals
import kotlin.test.assertFailsWith
import kotlin.test.assertTrue

/** Errors, storage, cancellation and transports of the entry point. */
class MedProofTest {
    private val folder = createTempDirectory().toFile()
    private val recalled = Replay.ofRecall()
    private val scan = recalled.scans.single()

    @AfterTest
    fun removeFolder() {
        folder.deleteRecursively()
    }

    @Test
    fun errorsHaveACodeAndAdvice(): Unit = runBlocking {
        val calls = mapOf<String, suspend () -> Any>(
            "trust.message.truncated" to { MedProof.connect("M".toByteArray(), emptyList()) },
            "argument.nodes" to { MedProof.connect(Replay.anchor, listOf("node.example")) },
            "argument.choice" to { recalled.connect().use { it.reply(it.check(scan), ChoiceKind.READING) } },
            "argument.batch" to { recalled.connect().use { it.searchRecalls(batch = "K1, K2") } },
            "storage.failed" to { recalled.connect(memory = FileMemory(File(folder, "absent/memory"))).check(scan) },
        )
        for ((code, call) in calls) {
            val error = assertFailsWith<MedProofException> { call() }
            assertEquals(code, error.code)
            assertTrue(error.message.orEmpty().endsWith("."), error.message)
        }
    }

    @Test
    fun aListedRangeCoversATypedBatch(): Unit = runBlocking {
        val replay = Replay(Replay.cases.getValue("a listed range, and its lifting").first())
        replay.connect().use { medproof ->
            medproof.check(replay.scans.single())
            assertEquals("Batch K15 of this medicine is affected.", medproof.searchRecalls(batch = "K15").medicines.single().lines.first())
            val barcode = medproof.check("9504000000028", options = CheckOptions(CheckMode.OFFLINE))
            assertEquals(Tone.BAD, medproof.assessBatch(barcode.stored, "K15").tone)
        }
    }

    @Test
    fun aCancelledCheckKeepsTheRecallThatItVerified(): Unit = runBlocking {
        val memory = FileMemory(File(folder, "memory"))
        val check = async { recalled.connect(memory = memory).check(scan, options = CheckOptions(onVerdict = { cancel() })) }
        assertFailsWith<CancellationException> { check.await() }
        assertEquals(Tone.BAD, recalled.connect(memory = memory).check(scan, options = CheckOptions(CheckMode.OFFLINE)).tone)
    }

    @Test
    fun cancellingClosesTheConnection(): Unit = runBlocking {
        ServerSocket(0, 1, InetAddress.getLoopbackAddress()).use { server ->
            server.soTimeout = 60_000
            val nodes = listOf("http://127.0.0.1:${server.localPort}")
            val medproof = MedProof.connect(Replay.anchor, nodes, transport = HttpTransport(120_000)) { recalled.step["now_ms"].asLong }
            val check = async(Dispatchers.Default) { medproof.check(scan) }
            server.accept().use { connection ->
                connection.soTimeout = 60_000
                val request = connection.getInputStream().bufferedReader()
                assertTrue(request.lineSequence().any(String::isEmpty))
                check.cancel()
                assertEquals(-1, request.read())
            }
        }
    }

    @Test
    fun limitsAreNamedForCore(): Unit = runBlocking {
        Server { it.send(200, ByteArray(11)) }.use { server ->
            val questions = listOf(Question(server.address, server.address, null, 10u))
            assertEquals(listOf(Reply.Broken("too-large")), HttpTransport(60_000).sendAll(questions))
            assertEquals(listOf(Reply.Broken("timeout")), Transport { throw SocketTimeoutException() }.sendAll(questions))
        }
    }

    @Test
    fun everyReplySurvivesJson() {
        val hospital = HospitalRecord("2026-01-02", true, 3u, "2027-01-02", true)
        val stored = Stored("scan", "facts", Replies(Purpose.BUYER, "2026-01-01", true, true, true, true, "product", hospital), "node")
        val unset = (stored.toMap()["replies"] as Map<*, *>).filterValues { it == null || it == false }
        assertTrue(unset.isEmpty(), "add $unset to this test and to `readReplies`")
        assertEquals(stored, Stored.fromMap(Gson().fromJson(Gson().toJson(stored.toMap()), Map::class.java)))
        assertFailsWith<IllegalArgumentException> { Stored.fromMap(stored.toMap() + ("replies" to mapOf("denied" to "yes"))) }
    }

    @Test
    fun theReleasedCheckerRunsWithoutCoroutines() {
        val library = listOf(Checker::class, ReleasedProgram::class).map { it.java.protectionDomain.codeSource.location }
        val dependencies = object : ClassLoader(javaClass.classLoader) {
            override fun loadClass(name: String, resolve: Boolean): Class<*> {
                if (name.startsWith("kotlinx.") || name.startsWith("org.medproof.")) throw ClassNotFoundException(name)
                return super.loadClass(name, resolve)
            }
        }
        val program = URLClassLoader(library.toTypedArray(), dependencies).loadClass(ReleasedProgram::class.java.name)
        assertEquals("network: status 500", (program.constructors.single().newInstance(Replay.anchor, scan, folder) as Callable<*>).call())
    }

    class ReleasedProgram(private val anchor: ByteArray, private val scan: String, private val folder: File) : Callable<String> {
        override fun call(): String = Server { it.send(500) }.use { server ->
            Checker(anchor, listOf(server.address), FileMemory(File(folder, "memory"))).check(scan, Purpose.BUYER).failures.last().reason
        }
    }
}
