package org.medproof

import java.util.stream.Collectors

/** What came of a check. */
sealed interface Outcome {
    /** The questions that gave nothing usable, in the order in which they were asked. */
    val failures: List<Failure>

    /**
     * A verdict that this device worked out.
     *
     * `node` is the one whose proof it rests on; without one it rests on the carried proof, or on the scan alone.
     * `proof` can be kept and carried if `verdict.axes.trust` is `quorum`. `opened` is what a bundle shows beside the
     * verdict. `historyShown` says whether the history was shown to be only added to.
     *
     * `reading` is how the scan was read. Where it has several readings the ledger says which counts; perhaps none does.
     * `code` has this reading alone: ask about it when somebody has confirmed what `identifier.typed` asks.
     */
    class Answered @JvmOverloads constructor(
        val verdict: Verdict,
        val node: String?,
        val proof: ByteArray?,
        val lookup: Lookup?,
        val opened: Opened?,
        val historyShown: Boolean,
        override val failures: List<Failure>,
        val reading: Reading? = null,
        val code: String? = null,
    ) : Outcome

    /** No node answered and no proof was carried: nothing was checked, and nothing is said about the pack. */
    class NoAnswer(override val failures: List<Failure>) : Outcome
}

/** What came of a check of several scans; `many` is absent if no node answered. */
class ManyOutcome(
    val many: Many?,
    val node: String?,
    val proof: ByteArray?,
    val historyShown: Boolean,
    val failures: List<Failure>,
)

/** The result of a leaflet lookup. `proof` is the copy to save, and `node` the node that just proved it. */
class LeafletOutcome(val leaflet: Leaflet, val node: String?, val proof: ByteArray?, val failures: List<Failure>) {
    /** Safety changes in other languages, and the publisher's status. Null without a leaflet. */
    var alerts: LeafletAlerts? = null
        internal set
}

/**
 * Checks scans against nodes of which it believes none (`docs/reference/client.md`).
 *
 * It blocks while it waits for the network: call it off the main thread. A memory that cannot be read is
 * an error; to begin anew from the anchor instead would forget the newest header and a fork. One checker,
 * and one process, for each memory.
 */
class Checker internal constructor(
    private val session: Session,
    private val lookup: LookupPolicy,
    private val send: (List<Question>) -> List<Reply>,
) : AutoCloseable {
    constructor(
        anchor: ByteArray,
        nodes: List<String>,
        memory: Memory,
        lookup: LookupPolicy = LookupPolicy.BUCKET,
        timeoutMs: Int = 4_000,
        nowMs: () -> Long = System::currentTimeMillis,
        /** Another order each time, so that no node is asked about everything. */
        order: (List<String>) -> List<String> = { it.shuffled() },
    ) : this(Session(anchor, nodes, memory, nowMs, order), lookup, { questions ->
        questions.parallelStream().map { it.send(timeoutMs) }.collect(Collectors.toList())
    })

    private val client = session.client

    /** What is trusted, to be shown and compared. */
    fun anchor(): AnchorInfo = client.anchor()

    /** Evidence of a fork, if one was seen. */
    fun fork(): ByteArray? = client.fork()

    /**
     * Asks the nodes one after the other until one proves an answer; else takes the carried proof, if there is one.
     * `lookup` is this check's own, as `BUNDLE` where somebody wants to keep the answer.
     */
    fun check(
        scan: String,
        purpose: Purpose,
        carried: ByteArray? = null,
        lookup: LookupPolicy = this.lookup,
    ): Outcome {
        val allowed = lookup.name.lowercase().replace('_', '-')
        val found = ask(Inquiry.check(client, wellFormed(scan), purpose, allowed, carried))
        return found.verdict?.let(found::answered) ?: Outcome.NoAnswer(found.failures())
    }

    /** The verdicts about several scans, such as a pallet and its packs, from one proof: the node learns which. */
    fun checkMany(scans: List<String>, purpose: Purpose): ManyOutcome =
        ask(Inquiry.settleMany(client, scans.map(::wellFormed), purpose))
            .run { ManyOutcome(many, node, proof, historyShown, failures()) }

    /** The verdict from a carried proof alone; no node is asked. */
    fun checkCarried(scan: String, purpose: Purpose, proof: ByteArray): Outcome.Answered {
        val found = ask(Inquiry.checkCarried(client, wellFormed(scan), purpose, proof))
        return found.answered(checkNotNull(found.verdict) { "a carried proof is always judged" })
    }

    /**
     * Judges the proof of `answer` for `scan` and `purpose`, without another request. A node's proof is judged by the age limit for
     * online answers, a carried proof by that for carried ones. An answer without a proof is returned unchanged. `scan` must name
     * the pack that `answer` is about.
     */
    fun rejudge(scan: String, purpose: Purpose, answer: Outcome.Answered): Outcome.Answered {
        val proof = answer.proof ?: return answer
        if (answer.node == null) return checkCarried(scan, purpose, proof)
        val (text, policy) = wellFormed(scan) to Policy(purpose, Mode.ONLINE)
        val verdict = when (proof.getOrNull(TYPE_OFFSET)) {
            BUCKET_TYPE -> client.verifyBucket(text, proof, now(), policy)
            BUNDLE_TYPE -> client.verifyBundle(text, proof, now(), policy).verdict
            else -> client.settle(text, proof, now(), policy).verdict
        }
        val opened = answer.opened?.copy(verdict = verdict)
        return answer.run { Outcome.Answered(verdict, node, proof, lookup, opened, historyShown, failures, reading, code) }
    }

    /** Judges the proof that `checkMany` got for `scans` for another purpose, without another request. */
    fun rejudgeMany(scans: List<String>, purpose: Purpose, outcome: ManyOutcome): Many? {
        val proof = outcome.proof ?: return outcome.many
        val result = client.settleMany(scans.map(::wellFormed), proof, now(), Policy(purpose, Mode.ONLINE))
        return Many(result.settled.map { it.verdict }, result.contents)
    }

    /**
     * Who recalled a lot, or with `null` a whole product, when and why, as the first node says that can prove it; `null`
     * where none can. `product` is as `Reading.products` has it. Nodes learn no pack.
     */
    fun recalled(product: String, lot: String?): Recalled? = ask(Inquiry.recalled(client, product, lot)).recalled

    /**
     * Checks the public value that a ledger contract has under `key`, or its absence. Read `status` first: a null `value` alone
     * does not prove absence. Nodes learn the contract and the key.
     */
    fun checkContractValue(contract: UInt, key: String): ContractValue = Inquiry.contractValue(client, contract, key).use {
        exchange(it)
        checkNotNull(it.details().contractValue) { "this inquiry always has a result" }
    }

    /**
     * Fetches and verifies the current leaflet of a lot. Nodes learn the product, language and market only.
     *
     * `product` is one of `Reading.products`. `saved` is an earlier `proof`, used if no node proves anything. Throws
     * [ClientException] if the product or lot is malformed.
     */
    @JvmOverloads
    fun leaflet(product: String, lot: String?, language: String, market: String = "", saved: ByteArray? = null): LeafletOutcome =
        Inquiry.leaflet(client, product, lot, language, market, saved).use {
            exchange(it)
            it.leafletOutcome()
        }

    /** Fetches one of [Leaflet.pictures]. Returns null if no node sends a picture with this hash. */
    fun leafletPicture(hash: String): ByteArray? = ask(Inquiry.leafletPicture(client, hash)).proof

    override fun close() = client.close()

    private fun ask(inquiry: Inquiry): Finding = inquiry.use {
        exchange(it)
        it.finding()
    }

    /** Sends the inquiry's requests and passes the replies back, until it is finished. */
    private fun exchange(inquiry: Inquiry) {
        session.exchange(inquiry::begin, inquiry::next, send)
        session.save(inquiry::memory)
    }

    private fun now() = session.now()
}

/** Half a character, which only a damaged scan has, is no text to other languages. */
internal fun wellFormed(scan: String) = scan.encodeToByteArray().decodeToString()

/** Position and values of a message's type byte. */
private const val TYPE_OFFSET = 4
private const val BUCKET_TYPE: Byte = 7
private const val BUNDLE_TYPE: Byte = 12

private fun Finding.answered(verdict: Verdict): Outcome.Answered {
    val learnt = lookup?.let { Lookup.valueOf(it.uppercase()) }
    return Outcome.Answered(verdict, node, proof, learnt, opened, historyShown, failures(), reading, code)
}

internal fun Inquiry.leafletOutcome(): LeafletOutcome {
    val found = finding()
    val leaflet = checkNotNull(leafletResult()) { "this inquiry always has a result" }
    return LeafletOutcome(leaflet, found.node, found.proof, found.failures()).also { it.alerts = leafletAlerts() }
}

private fun Finding.failures() = faults.map { Failure(it.node, it.reason) }
