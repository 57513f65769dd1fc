package org.medproof

import kotlinx.coroutines.CoroutineScope
import kotlinx.coroutines.CoroutineStart
import kotlinx.coroutines.Deferred
import kotlinx.coroutines.Job
import kotlinx.coroutines.async
import kotlinx.coroutines.currentCoroutineContext
import kotlinx.coroutines.ensureActive

/** A transport that sends equal GET requests once while they overlap. A request is cancelled when its last caller is. */
internal class Dispatcher(private val transport: Transport) : Transport {
    private class SharedRequest(val reply: Deferred<Reply>, var users: Int = 0)

    private val running = HashMap<Pair<String, UInt>, SharedRequest>()

    override suspend fun send(question: Question): Reply {
        if (question.body != null) return transport.send(question)
        currentCoroutineContext().ensureActive()
        // A job of its own lets the request outlive the caller that started it.
        val scope = CoroutineScope(currentCoroutineContext() + Job())
        val key = question.url to question.mostBytes
        val request = synchronized(running) {
            if (running[key]?.reply?.isCompleted == true) running.remove(key)
            running.getOrPut(key) { SharedRequest(scope.async(start = CoroutineStart.LAZY) { transport.send(question) }) }
                .apply { users += 1 }
        }
        try {
            return request.reply.await()
        } finally {
            val isLast = synchronized(running) {
                request.users -= 1
                if (request.users == 0 && running[key] === request) running.remove(key)
                request.users == 0
            }
            if (isLast) request.reply.cancel()
        }
    }
}
