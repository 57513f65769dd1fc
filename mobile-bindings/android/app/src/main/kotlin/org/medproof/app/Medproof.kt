package org.medproof.app

import android.content.Context
import android.os.Handler
import android.os.Looper
import kotlinx.coroutines.Job
import kotlinx.coroutines.runBlocking
import org.medproof.ClientException
import org.medproof.FileMemory
import org.medproof.HttpTransport
import org.medproof.LeafletEdition
import org.medproof.LeafletOutcome
import org.medproof.LookupPolicy
import org.medproof.MedProof
import org.medproof.MedProofException
import org.medproof.Outcome
import org.medproof.Purpose
import org.medproof.Transport
import java.io.File
import java.util.concurrent.Callable
import java.util.concurrent.Executor
import java.util.concurrent.ExecutorService
import java.util.concurrent.Executors

/**
 * Checks packs with one register. The whole process shares it: one checker for one memory, one question at a time.
 */
class Medproof(val network: Network, private val transport: Transport = HttpTransport(configure = Certificates::configure)) {
    private val file = File(network.folder, MEMORY_FILE)
    private val memory = FileMemory(file)
    private val worker = Executors.newSingleThreadExecutor()
    private val helper = Executors.newSingleThreadExecutor()
    private val downloader = Executors.newSingleThreadExecutor()
    private val main = Handler(Looper.getMainLooper())

    /** The library's entry point. Only from [ask]. */
    val library: MedProof by lazy { open() }
    private val checker get() = library.checker

    /** Works with the checker beside the screen; `then` runs on the screen's thread, also if the returned job is cancelled. */
    fun <T> ask(work: suspend Medproof.() -> T, then: (Result<T>) -> Unit): Job =
        Job().also { job -> on(worker, { runBlocking(job) { work() } }, then) }

    /** Does work without the checker: questions do not wait for it. */
    fun <T> beside(work: () -> T, then: (Result<T>) -> Unit) = on(helper, work, then)

    /** Runs work on leaflets in order, on a thread of its own: checks do not wait for pictures. */
    fun <T> download(work: () -> T, then: (Result<T>) -> Unit) = on(downloader, work, then)

    private fun <T> on(thread: Executor, work: () -> T, then: (Result<T>) -> Unit) {
        thread.execute {
            val result = runCatching { work() }
            main.post { then(result) }
        }
    }

    /** Fetches a pack's names and timeline. The node learns the pack. Only from [ask]. */
    fun journey(scan: String, purpose: Purpose, carried: ByteArray?): Outcome = checker.check(scan, purpose, carried, LookupPolicy.BUNDLE)

    /** Fetches a leaflet between checks: a newer header from a concurrent one would make its proof stale. Only from [download]. */
    fun leaflet(product: String, lot: String?, edition: LeafletEdition, saved: ByteArray?): LeafletOutcome =
        worker.submit(Callable { checker.leaflet(product, lot, edition.language, edition.market, saved) }).get()

    /** Fetches a leaflet's picture. Only from [download]. */
    fun leafletPicture(hash: String): ByteArray? = checker.leafletPicture(hash)

    /** What is trusted. Only from [ask]. */
    fun trusted() = checker.anchor()

    private fun open(): MedProof = try {
        connect()
    } catch (error: MedProofException) {
        if (error.cause !is ClientException) throw error
        // What cannot be read protects from nothing. It is kept for whoever wants to know why.
        file.renameTo(File("${file.path}.damaged"))
        connect()
    }

    private fun connect() = MedProof.connect(network.anchor, network.nodes, memory = memory, transport = transport) { Clock.nowMs() }

    companion object {
        private val shared = mutableMapOf<String, Medproof>()

        /** For the register that new scans are checked with. */
        fun of(context: Context): Medproof = requireNotNull(of(context, Networks(context).chosen) ?: of(context, ""))

        /** For the register with this name; nothing if it was removed. */
        @Synchronized
        fun of(context: Context, network: String): Medproof? =
            shared[network] ?: Networks(context.applicationContext).find(network)?.let { found -> Medproof(found).also { shared[network] = it } }

        /** A register was removed, or is found elsewhere now. What it is being asked still ends. */
        @Synchronized
        fun forget(network: String) {
            shared.remove(network)?.run { listOf(worker, helper, downloader).forEach(ExecutorService::shutdown) }
        }

        /** Reads all registers again; `other` takes the place of its own. */
        @Synchronized
        internal fun use(other: Medproof?) {
            shared.clear()
            other?.let { shared[it.network.id] = it }
        }
    }
}
