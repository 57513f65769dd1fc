package org.medproof.app.leaflet

import org.medproof.LeafletEdition
import org.medproof.app.Cabinet
import org.medproof.app.KeptPack
import org.medproof.app.Medproof

/**
 * A refresh of the offline leaflets of `packs`, one after the other. It follows the packs' own check, so that no recall waits for it.
 *
 * `onNews` runs when an announcement changes, and `onDone` gets whether all existing copies are up to date.
 */
internal class LeafletRenewal(
    packs: List<KeptPack>,
    private val medproofOf: (String) -> Medproof?,
    private val cabinet: Cabinet,
    private val preferred: LeafletEdition,
    private val onNews: () -> Unit,
    private val onDone: (Boolean) -> Unit = {},
) {
    private val remaining = packs.iterator()
    private var isComplete = true
    private var isCancelled = false

    /** Starts, or continues with the next pack. */
    fun run() {
        if (!remaining.hasNext()) return onDone(isComplete)
        val pack = remaining.next()
        val medproof = medproofOf(pack.network) ?: return run()
        medproof.download({ LeafletSource(medproof, cabinet, pack, preferred).refresh() }) { result ->
            if (isCancelled) return@download
            // Older nodes have no leaflets. Asking them again sooner would not help.
            if (!result.getOrDefault(false) && pack.leaflet != null) isComplete = false
            if (cabinet.find(pack.id)?.leaflet?.news != pack.leaflet?.news) onNews()
            run()
        }
    }

    /** Stops after the current pack. No callback runs after this. */
    fun cancel() {
        isCancelled = true
    }
}
