package org.medproof.app

import kotlinx.coroutines.Job
import org.medproof.CheckMode
import org.medproof.MedProof
import org.medproof.app.answer.isFromNode

/**
 * A check of all saved medicines, with one recheck for each register. By default no node learns which packs they are.
 *
 * `onChecked` gets each register whose results are stored, and `onDone` whether a node proved every medicine.
 */
class Renewal(
    private val medproofOf: (String) -> Medproof?,
    private val cabinet: Cabinet,
    private val onChecked: (String) -> Unit,
    private val onDone: (Boolean) -> Unit,
) {
    private val packs = cabinet.all()
    private val pending = mutableMapOf<String, Job>()
    private val proved = mutableMapOf<String, List<Boolean>>()

    /** The packs whose register answered. */
    val reachable: List<KeptPack> get() = packs.filter { true in proved[it.network].orEmpty() }

    /** Starts the check. The register `chosen` updates its list of all recalls even if it has no saved medicine. */
    fun go(mode: CheckMode = CheckMode.ANONYMOUS, chosen: String? = null) {
        for (network in (packs.map { it.network } + listOfNotNull(chosen)).distinct()) {
            val medproof = medproofOf(network) ?: continue
            pending[network] = medproof.ask({ recheck(library, network, mode) }) { finish(network, it.getOrNull()) }
        }
        if (pending.isEmpty()) onDone(packs.isEmpty())
    }

    /** Ends the requests, so that the person's own check does not wait for them. No callback runs after this. */
    fun cancel() {
        pending.values.forEach { it.cancel() }
        pending.clear()
    }

    /** Reads and writes on the register's thread, so that no other check stores newer facts in between. */
    private suspend fun recheck(library: MedProof, network: String, mode: CheckMode): List<Boolean> {
        val saved = cabinet.all().filter { it.network == network }
        val (overview, changes) = library.recheck(saved.map { it.stored }, mode)
        saved.forEachIndexed { index, pack -> cabinet.change(pack.id) { it.renewed(overview.answers[index], changes[index]) } }
        return overview.answers.map { it.isFromNode }
    }

    private fun finish(network: String, results: List<Boolean>?) {
        pending.remove(network) ?: return
        if (results != null) {
            proved[network] = results
            onChecked(network)
        }
        if (pending.isEmpty()) onDone(packs.all { proved[it.network]?.contains(false) == false })
    }
}
