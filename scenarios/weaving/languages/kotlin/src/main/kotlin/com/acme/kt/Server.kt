package com.acme.kt

import dev.reknit.runtime.Deadline
import dev.reknit.runtime.lock.Lease
import java.io.IOException
import java.util.concurrent.CompletableFuture
import java.util.concurrent.Executor
import kotlin.coroutines.*
import kotlinx.coroutines.*

/** Its constructor keeps the debug mode of coroutines from copying it. */
class Busy(val code: Int) : IOException("busy")

interface Answering {
    suspend fun answer(): String
}

/** Takes one step for each attempt, and repeats the last. */
class Server(private vararg val steps: String) : Answering {
    val busy = Busy(503)
    val gate = CompletableDeferred<Unit>()
    var attempts = 0
    var cancelled = 0
    var finished = 0

    fun open() = gate.complete(Unit)

    override suspend fun answer(): String {
        val step = steps[minOf(attempts++, steps.lastIndex)]
        if (!step.endsWith(" at once")) repeat(2) { yield() }
        return when (val kind = step.removeSuffix(" at once")) {
            "fail" -> throw busy
            "hang" -> try { awaitCancellation() } finally { cancelled++ }
            "slow cleanup" -> try { awaitCancellation() } finally { withContext(NonCancellable) { gate.await() } }
            "failed cleanup" -> try { awaitCancellation() } finally { throw busy }
            "save" -> withContext(NonCancellable) { gate.await().let { "saved" } }
            "open" -> open().let { awaitCancellation() }
            "wait" -> gate.await().let { "tea" }.also { finished++ }
            "lose lease" -> Lease.lost { _, token -> token + 1 }.let { awaitCancellation() }
            "own timeout" -> withTimeout(0) { "late" }
            "name" -> currentCoroutineContext()[CoroutineName]!!.name
            "deadline" -> Deadline.remaining().map { "${it.toMillis()} ms" }.orElse("none")
            "token" -> withContext(CoroutineName("nested")) { yield() }.let { "fenced ${Lease.token() > 0}" }
            else -> kind
        }
    }
}

/** Lets tests in Java start coroutines. */
class Launcher(context: CoroutineContext) {
    constructor(executor: Executor) : this(executor.asCoroutineDispatcher())

    private val context = context + CoroutineName("Ada")

    class Call(private val job: Job, val outcome: CompletableFuture<Any?>) {
        fun cancel() = job.cancel()
    }

    /** Calls a function from a coroutine that is already cancelled, as a `finally` block does. */
    fun startCancelled(body: suspend () -> Any?) = start {
        currentCoroutineContext().cancel()
        body()
    }

    fun startWhenOpen(server: Server, body: suspend () -> Any?) = start {
        server.gate.await()
        body()
    }

    /** The outcome is the value, or the exception itself. */
    fun start(body: suspend () -> Any?): Call {
        val job = Job()
        val outcome = CompletableFuture<Any?>()
        body.startCoroutine(Continuation(context + job) { result ->
            outcome.complete(if (job.children.any { it.isActive }) "leaked a job" else result.getOrElse { it })
        })
        return Call(job, outcome)
    }
}
