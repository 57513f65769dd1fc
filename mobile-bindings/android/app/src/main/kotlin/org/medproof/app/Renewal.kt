package org.medproof.app

import org.medproof.LookupPolicy
import org.medproof.Outcome

/**
 * Asks about every kept pack, one after the other, so that a person's own question goes between. No node learns which packs they are.
 * `checked` finds the register of a pack, `onConfirmed` gets the id of each pack with a current answer, and `then` hears whether
 * every pack has one.
 */
class Renewal(
    private val checked: (String) -> Medproof?,
    private val cabinet: Cabinet,
    private val nowMs: () -> Long = System::currentTimeMillis,
    private val onConfirmed: (String) -> Unit = {},
    private val then: (Boolean) -> Unit,
) {
    private val packs = cabinet.all()
    private val left = packs.iterator()
    private var confirmedCount = 0
    private var isCancelled = false

    /** Registers whose nodes did not answer about one pack: the others would wait as long for nothing. */
    private val silent = mutableSetOf<String>()

    /** The packs whose register has not failed to answer. */
    val reachable: List<KeptPack> get() = packs.filter { it.network !in silent }

    /** Begins, or goes on with the next pack. */
    fun go() {
        if (isCancelled) return
        if (!left.hasNext()) return then(confirmedCount == packs.size)
        val pack = left.next()
        val medproof = if (pack.network in silent) null else checked(pack.network)
        if (medproof == null) note(pack, null)
        else medproof.ask({ check(pack.code, pack.purpose, lookup = LookupPolicy.BUCKET_ONLY) }) { hear(pack, it.getOrNull()) }
    }

    /** Stops after the current request, whose answer is still stored. No callback runs after this. */
    fun cancel() {
        isCancelled = true
    }

    private fun hear(pack: KeptPack, outcome: Outcome?) {
        val answer = outcome as? Outcome.Answered
        if (answer == null && outcome?.failures.orEmpty().all { it.reason.startsWith("network:") }) silent += pack.network
        note(pack, answer)
    }

    /** That a pack expires soon is known without an answer. */
    private fun note(pack: KeptPack, answer: Outcome.Answered?) {
        val stored = cabinet.change(pack.id) { (if (answer == null) it else it.renewed(answer, nowMs())).warned(nowMs()) }
        if (answer != null && stored?.isRenewedBy(answer) == true && !isCancelled) {
            confirmedCount += 1
            onConfirmed(pack.id)
        }
        go()
    }
}
