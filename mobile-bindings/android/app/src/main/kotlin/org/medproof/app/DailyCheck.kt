package org.medproof.app

import android.app.job.JobInfo
import android.app.job.JobParameters
import android.app.job.JobScheduler
import android.app.job.JobService
import android.content.ComponentName
import android.content.Context
import org.medproof.app.leaflet.LeafletRenewal

/** Checks the kept packs and updates the list of all recalls about once a day, also while the app is closed. No node learns the packs. */
class DailyCheck : JobService() {
    private var renewal: Renewal? = null
    private var leaflets: LeafletRenewal? = null

    override fun onStartJob(job: JobParameters): Boolean {
        val cabinet = Cabinet(this)
        val medproofOf = { network: String -> Medproof.of(this, network) }
        val announce = { Notices.tell(this, cabinet.all()) }
        renewal = Renewal(medproofOf, cabinet, onChecked = { announce() }) { isComplete ->
            announce()
            if (isComplete) DailyCheckStatus(this).recordCompleted(hadMedicines = renewal?.reachable.orEmpty().isNotEmpty())
            leaflets = LeafletRenewal(renewal?.reachable.orEmpty(), medproofOf, cabinet, Words.of(this).edition, announce) { areCurrent ->
                jobFinished(job, !isComplete || !areCurrent)
            }
            leaflets?.run()
        }
        renewal?.go(chosen = Medproof.of(this).network.id)
        return true
    }

    override fun onStopJob(job: JobParameters): Boolean {
        renewal?.cancel()
        leaflets?.cancel()
        return true
    }

    companion object {
        private const val JOB = 1
        private const val FIRST_RETRY_MS = 15 * 60_000L

        /** Has the phone run it from now on. */
        fun plan(context: Context) {
            DailyCheckStatus(context).recordScheduled()
            val scheduler = context.service<JobScheduler>()
            // Scheduling again would restart the period. Only the job of an earlier release, which a reboot drops, is replaced.
            if (scheduler.getPendingJob(JOB)?.isPersisted == true) return
            val job = JobInfo.Builder(JOB, ComponentName(context, DailyCheck::class.java))
                .setPeriodic(DAY_MS)
                .setRequiredNetworkType(JobInfo.NETWORK_TYPE_ANY)
                .setBackoffCriteria(FIRST_RETRY_MS, JobInfo.BACKOFF_POLICY_EXPONENTIAL)
                .setPersisted(true)
            scheduler.schedule(job.build())
        }
    }
}
