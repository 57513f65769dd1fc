package org.medproof

import kotlinx.coroutines.runBlocking
import java.net.URI
import java.util.TimeZone

/**
 * The entry point: checks medicines and returns answers that are ready to show.
 *
 * Suspending calls are safe on the main thread and can be cancelled. Errors are [MedProofException].
 */
class MedProof private constructor(
    private val session: Session,
    private val transport: Transport,
    private val queue: CheckQueue,
    val language: String,
) : AutoCloseable {
    /** The blocking, lower-level calls, such as timelines. They share this instance's memory and transport. */
    val checker: Checker = Checker(session, LookupPolicy.BUCKET) { runBlocking { transport.sendAll(it) } }

    /** Checks one scan. */
    suspend fun check(scan: String, replies: Replies = Replies(), options: CheckOptions = CheckOptions()): Assessment =
        inspect(scan, replies, options).answer

    /** Checks one scan, and also returns the evidence. */
    suspend fun inspect(scan: String, replies: Replies = Replies(), options: CheckOptions = CheckOptions()): Inspection {
        val item = CheckItem(wellFormed(scan), options.facts, options.proof, options.savedProof)
        val answerOf = { report: CheckReport -> assess(Stored(scan, report.facts, replies)) }
        val onDecided = options.onVerdict?.let { show -> { run: CheckRun -> show(answerOf(run.reports().single())) } }
        return execute(listOf(item), options.mode, onDecided) { run -> run.reports().single().let { Inspection(answerOf(it), it) } }
    }

    /**
     * Applies the person's choice. Asks the nodes again only if the answer is too old or the choice names another code.
     * That check uses `mode`, and by default stays anonymous for a saved pack that no node has just proved.
     */
    suspend fun reply(answer: Assessment, choice: Choice, mode: CheckMode? = null): Assessment {
        val replied = assess(answer.stored.copy(replies = choice.replies))
        if (choice.scan == null && !replied.needsRecheck) return replied
        val usualMode = if (choice.replies.saved && answer.source != ProofSource.NODE) CheckMode.ANONYMOUS else CheckMode.STANDARD
        return check(
            choice.scan ?: answer.scan,
            choice.replies,
            CheckOptions(
                mode ?: usualMode,
                answer.facts.takeIf {
                    choice.scan == null
                },
            ),
        )
    }

    /** Applies the one offered choice of this kind. */
    suspend fun reply(answer: Assessment, kind: ChoiceKind, mode: CheckMode? = null): Assessment {
        val matching = answer.question?.choices.orEmpty().filter { it.kind == kind }
            .ifEmpty { answer.alternatives.filter { it.kind == kind } }
        return reply(answer, matching.singleOrNull() ?: throw MedProofException("argument.choice", language), mode)
    }

    /** Assesses a saved answer at the current time, without any request. */
    fun assess(stored: Stored): Assessment =
        withAdvice(language) { assessLocal(latest(stored), stored.replies, language, session.now(), utcOffsetSeconds()) }

    /** Assesses saved answers together at the current time, without any request. */
    fun assessMany(stored: List<Stored>): Overview = overview(stored.map { StoredAnswer(latest(it), it.replies) })

    /** Checks several scans with one proof. The node learns which packs they are. */
    suspend fun checkMany(scans: List<String>, replies: Replies = Replies(), mode: CheckMode = CheckMode.TOGETHER): CheckedMany =
        execute(scans.map { CheckItem(wellFormed(it)) }, mode) { run ->
            CheckedMany(overview(run.reports().map { StoredAnswer(it.facts, replies) }), run.contents())
        }

    /**
     * Checks saved medicines again, by default without naming a pack. Save the new answers in place of the old ones.
     * Even without any, the default mode updates the device's list of all recalls, so that later checks warn offline.
     */
    suspend fun recheck(saved: List<Stored>, mode: CheckMode = CheckMode.ANONYMOUS): Rechecked =
        execute(saved.map { CheckItem(wellFormed(it.scan), it.facts, knownTo = it.knownTo) }, mode) { run ->
            val reports = run.reports()
            val answers = reports.zip(saved) { report, before -> StoredAnswer(report.facts, before.replies.copy(saved = true)) }
            Rechecked(overview(answers), reports.map { it.change })
        }

    /**
     * Updates the device's list of all recalls, unless the mode is offline, and searches it. No node learns the query.
     * Without a name and a batch, it lists all.
     */
    suspend fun searchRecalls(name: String = "", batch: String = "", limit: Int = 50, mode: CheckMode = CheckMode.ANONYMOUS): RecallSearch =
        execute(emptyList(), if (mode == CheckMode.OFFLINE) mode else CheckMode.ANONYMOUS) {
            withAdvice(language) {
                org.medproof.searchRecalls(
                    session.client,
                    wellFormed(name),
                    wellFormed(batch),
                    limit.coerceAtLeast(0).toUInt(),
                    language,
                    session.now(),
                    utcOffsetSeconds(),
                )
            }
        }

    /**
     * Assesses an answer whose code names no batch for the printed one, without any request.
     * Fails with `argument.batch` if the text is no batch number.
     */
    fun assessBatch(stored: Stored, batch: String): Assessment = withAdvice(language) {
        val answer = StoredAnswer(latest(stored), stored.replies)
        org.medproof.assessBatch(answer, wellFormed(batch), language, session.now(), utcOffsetSeconds())
    }

    /** Returns the typed cause and risk of an answer's `recall`, or of one of its `recalledBatches`. */
    fun recallGrounds(answer: Assessment, batch: String? = answer.recall?.batch): RecallGrounds = withAdvice(language) {
        org.medproof.recallGrounds(StoredAnswer(answer.facts, answer.replies), batch?.let(::wellFormed))
    }

    /**
     * Fetches the leaflet for an answer's product and batch, or returns null if it names no product. Nodes learn no batch or pack.
     * `saved` is an earlier `proof`, used if no node proves anything.
     */
    suspend fun leaflet(answer: Assessment, market: String = "", saved: ByteArray? = null): LeafletOutcome? {
        val item = answer.item ?: return null
        val product = item.product ?: return null
        return lookUp({ Inquiry.leaflet(it, product, item.batch, language, wellFormed(market), saved) }) { it.leafletOutcome() }
    }

    /** Fetches one of [Leaflet.pictures], or returns null. Fetch all of them, or nodes can infer the batch. */
    suspend fun leafletPicture(hash: String): ByteArray? = lookUp({ Inquiry.leafletPicture(it, wellFormed(hash)) }) { it.finding().proof }

    /** Checks the seller at `domain`, a lowercase host name. Only [Seller.proved] vouches for it; null means no proof at all. */
    suspend fun seller(domain: String): Seller? = lookUp({ Inquiry.seller(it, wellFormed(domain)) }) { it.details().seller }

    /** Converts a verdict that was saved from [Checker] into the facts of a [Stored]. */
    fun importSaved(saved: SavedVerdict): String = org.medproof.importSaved(saved)

    /** Returns an entry point for another language. Both share one session, so closing one closes the other. */
    fun withLanguage(language: String): MedProof = MedProof(session, transport, queue, language)

    override fun close() = session.client.close()

    private fun latest(stored: Stored) = withAdvice(language) { withLaterWarnings(session.client, stored.facts, session.now()) }

    private fun overview(stored: List<StoredAnswer>) =
        withAdvice(language) { assessManyLocal(stored, language, session.now(), utcOffsetSeconds()) }

    private suspend fun <T> execute(
        items: List<CheckItem>,
        mode: CheckMode,
        onDecided: ((CheckRun) -> Unit)? = null,
        result: (CheckRun) -> T,
    ): T = queue.run(language) {
        withAdvice(language) { CheckRun(session.client, items, mode) }.use { run ->
            exchange(run, onDecided)
            result(run)
        }
    }

    private suspend fun <T> lookUp(create: (Client) -> Inquiry, result: (Inquiry) -> T): T = queue.run(language) {
        withAdvice(language) { create(session.client) }.use { inquiry ->
            try {
                session.exchange(inquiry::begin, inquiry::next) { transport.sendAll(it) }
            } finally {
                save()
            }
            result(inquiry)
        }
    }

    private suspend fun exchange(run: CheckRun, onDecided: ((CheckRun) -> Unit)?) {
        var pending = onDecided
        try {
            session.exchange(run::begin, run::next) { questions ->
                pending?.takeIf { run.isDecided() }?.let { notify ->
                    pending = null
                    save()
                    notify(run)
                }
                transport.sendAll(questions)
            }
        } finally {
            // A cancelled check may already have verified a recall or a fork.
            save()
        }
    }

    private fun save() = withAdvice(language) { session.save(session.client::memory) }

    companion object {
        /**
         * Reads the anchor and the memory. Sends no request.
         *
         * Without a `memory`, verified recalls and headers are forgotten when the process ends. Use one instance for each memory.
         */
        fun connect(
            anchor: ByteArray,
            nodes: List<String>,
            language: String = "en",
            memory: Memory? = null,
            transport: Transport = HttpTransport(),
            nowMs: () -> Long = System::currentTimeMillis,
        ): MedProof = withAdvice(language) {
            if (!nodes.all(::isHttpUrl)) throw MedProofException("argument.nodes", language)
            if (transport is HttpTransport && !transport.apiKeys.areValid(nodes)) throw MedProofException("argument.api-keys", language)
            MedProof(Session(anchor, nodes, memory, nowMs), Dispatcher(transport), CheckQueue(), language)
        }

        private fun isHttpUrl(node: String) =
            runCatching { URI(node).run { scheme in setOf("http", "https") && authority != null } }.getOrDefault(false)
    }
}

/** Returns how far the device's time zone is east of UTC, for [assessLocal]. */
fun utcOffsetSeconds(): Int = TimeZone.getDefault().getOffset(System.currentTimeMillis()) / 1_000
