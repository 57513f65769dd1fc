package org.medproof.app.answer

import org.medproof.Assessment
import org.medproof.Change
import org.medproof.CheckMode
import org.medproof.CheckOptions
import org.medproof.CheckReport
import org.medproof.Inspection
import org.medproof.ProofSource
import org.medproof.Purpose
import org.medproof.Tone
import org.medproof.Verdict
import org.medproof.app.Cabinet
import org.medproof.app.KeptPack
import org.medproof.app.Medproof
import org.medproof.app.Pack
import org.medproof.app.Words

/** The result of checking a pack. `evidence` is null while names and recall details are outstanding. */
class CheckResult(val answer: Assessment, val evidence: CheckReport?) {
    val proof: ByteArray? get() = evidence?.finding?.proof

    fun verdict(purpose: Purpose): Verdict? = evidence?.verdicts?.getOrNull(purpose.ordinal)
}

/** Checks a pack, starting from its saved facts or else from `before`, and updates its saved record. Only from [Medproof.ask]. */
suspend fun Medproof.checkPack(
    pack: Pack,
    cabinet: Cabinet,
    before: Assessment?,
    mode: CheckMode = CheckMode.STANDARD,
    onVerdict: ((Assessment) -> Unit)? = null,
): CheckResult {
    val kept = cabinet.like(pack.scan, network.id)
    val facts = before?.takeIf { it.scan != kept?.stored?.scan }?.facts ?: kept?.stored?.facts
    val result = library.inspect(pack.scan, pack.replies, CheckOptions(mode, facts, pack.carried, kept?.proof, onVerdict))
    if (kept != null && kept.id in cabinet.idsOf(result.answer, network.id)) renew(kept, cabinet, pack.scan, result)
    warnKept(cabinet)
    return CheckResult(result.answer, result.evidence)
}

/** Passes the warnings that another check has verified on to the saved medicines. Only from [Medproof.ask]. */
fun Medproof.warnKept(cabinet: Cabinet) {
    val words = Words("en")
    for (kept in cabinet.all().filter { it.network == network.id }) {
        val answer = library.assess(kept.stored)
        val change = if (answer.recall == null) Change.BLOCKED else Change.RECALLED
        if (answer.tone < words.assess(kept.stored).tone) {
            cabinet.change(kept.id) { it.renewed(answer, change.takeIf { answer.tone <= Tone.WARN }) }
        }
    }
}

private suspend fun Medproof.renew(kept: KeptPack, cabinet: Cabinet, scan: String, result: Inspection) {
    val proof = result.evidence.finding.proof.takeIf { result.answer.source == ProofSource.NODE }
    // A scan with another batch or expiry date may be another box, so its proof is verified again for the saved code.
    val own = if (kept.stored.scan in listOf(scan, result.answer.scan)) {
        result
    } else {
        library.inspect(kept.stored.scan, kept.stored.replies, CheckOptions(CheckMode.OFFLINE, kept.stored.facts, savedProof = proof))
    }
    cabinet.change(kept.id) { it.renewed(own.answer, own.evidence.change).copy(proof = proof ?: it.proof) }
}
