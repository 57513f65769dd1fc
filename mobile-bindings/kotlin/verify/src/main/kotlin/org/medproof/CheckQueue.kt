package org.medproof

import kotlinx.coroutines.Dispatchers
import kotlinx.coroutines.sync.Semaphore
import kotlinx.coroutines.sync.withPermit
import kotlinx.coroutines.withContext

/** A limit on the calls that run at a time. The others wait in order, before any of their timeouts starts. */
internal class CheckQueue {
    private val admitted = Semaphore(MAX_RUNNING + MAX_WAITING)
    private val running = Semaphore(MAX_RUNNING)

    /** Runs `work` off the main thread when its turn comes. Fails with `verifier.busy` if the queue is full. */
    suspend fun <T> run(language: String, work: suspend () -> T): T {
        if (!admitted.tryAcquire()) throw MedProofException("verifier.busy", language)
        try {
            return withContext(Dispatchers.IO) { running.withPermit { work() } }
        } finally {
            admitted.release()
        }
    }
}

private const val MAX_RUNNING = 32
private const val MAX_WAITING = 10_000
