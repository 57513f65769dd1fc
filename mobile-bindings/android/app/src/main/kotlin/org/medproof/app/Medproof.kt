package org.medproof.app

import android.content.Context
import android.os.Handler
import android.os.Looper
import org.medproof.Checker
import org.medproof.ClientException
import org.medproof.FileMemory
import org.medproof.LeafletEdition
import org.medproof.LeafletOutcome
import org.medproof.LookupPolicy
import org.medproof.Many
import org.medproof.Outcome
import org.medproof.ProductInfo
import org.medproof.Purpose
import java.io.File
import java.util.concurrent.Callable
import java.util.concurrent.ConcurrentHashMap
import java.util.concurrent.Executor
import java.util.concurrent.ExecutorService
import java.util.concurrent.Executors

/**
 * Checks packs with one register. The whole process shares it: one checker for one memory, one question at a time.
 */
class Medproof(val network: Network) {
    private val file = File(network.folder, "medproof.memory")
    private val memory = FileMemory(file)
    private val worker = Executors.newSingleThreadExecutor()
    private val helper = Executors.newSingleThreadExecutor()
    private val downloader = Executors.newSingleThreadExecutor()
    private val main = Handler(Looper.getMainLooper())
    private val names = ConcurrentHashMap<String, ProductInfo>()
    private val checker by lazy { open() }

    /** Works with the checker beside the screen; `then` runs on the screen's thread. */
    fun <T> ask(work: Medproof.() -> T, then: (Result<T>) -> Unit) = on(worker, { work() }, then)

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

    /** Asks the nodes about a code; what was kept of it counts where none answers. Only from [ask]. */
    fun check(scan: String, purpose: Purpose, kept: ByteArray? = null, lookup: LookupPolicy = LookupPolicy.BUCKET): Outcome =
        checker.check(scan, purpose, kept, lookup)

    /** Judges a saved proof without asking a node. Only from [ask]. */
    fun checkCarried(scan: String, purpose: Purpose, proof: ByteArray): Outcome.Answered = checker.checkCarried(scan, purpose, proof)

    /** Judges an answer's proof for another purpose, or for another code of the same pack. Only from [ask]. */
    fun rejudge(scan: String, purpose: Purpose, answer: Outcome.Answered): Outcome.Answered = checker.rejudge(scan, purpose, answer)

    /** Fetches one proof for all scans and judges it for each purpose. Empty if no node answers. Only from [ask]. */
    fun checkMany(scans: List<String>): Map<Purpose, Many> {
        val outcome = checker.checkMany(scans, Purpose.HOLDER)
        val holder = outcome.many ?: return emptyMap()
        return Purpose.entries.associateWith { if (it == Purpose.HOLDER) holder else checkNotNull(checker.rejudgeMany(scans, it, outcome)) }
    }

    /** What a product (scheme, colon, code) is called, by asking for the product alone: nobody learns the pack. Only from [ask]. */
    fun product(code: String): ProductInfo? = names[code] ?: gtin(code)?.let { gtin ->
        val outcome = checker.check("]d201$gtin", Purpose.HOLDER, lookup = LookupPolicy.BUNDLE)
        (outcome as? Outcome.Answered)?.opened?.product?.also { names[code] = it }
    }

    /** Who recalled the batch or medicine that an answer is about, when and why; nothing where no node proves it. Only from [ask]. */
    fun recall(answer: Outcome.Answered): Recall? {
        val product = answer.reading?.products?.firstOrNull() ?: return null
        val lot = answer.verdict.axes.run { lotLedger?.takeIf { Recall.isOrdered(states.lot) } }
        return checker.recalled(product, lot)?.let(::Recall)
    }

    /** Fetches a leaflet between checks: a newer header from a concurrent one would make its proof stale. Only from [download]. */
    fun leaflet(product: String, lot: String?, edition: LeafletEdition, saved: ByteArray?): LeafletOutcome =
        worker.submit(Callable { checker.leaflet(product, lot, edition.language, edition.market, saved) }).get()

    /** Fetches a leaflet's picture. Only from [download]. */
    fun leafletPicture(hash: String): ByteArray? = checker.leafletPicture(hash)

    /** What is trusted. Only from [ask]. */
    fun trusted() = checker.anchor()

    private fun open(): Checker = try {
        Checker(network.anchor, network.nodes, memory)
    } catch (_: ClientException) {
        // What cannot be read protects from nothing. It is kept for whoever wants to know why.
        file.renameTo(File("${file.path}.damaged"))
        Checker(network.anchor, network.nodes, memory)
    }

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

/** The product's GTIN, if it has one: a German number stands in a GTIN too. */
internal fun gtin(product: String): String? {
    val code = product.substringAfter(':')
    return when {
        !code.all { it in '0'..'9' } -> null
        code.length == 14 -> code
        code.length == 8 -> "04150$code".let { it + checkDigit(it) }
        else -> null
    }
}
