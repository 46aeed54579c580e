package com.acme.kt

import dev.reknit.*
import java.util.concurrent.atomic.AtomicInteger
import kotlinx.coroutines.yield

/** Each policy on a suspend function. The calls of `trim` give the functions state machines, which resume them. */
class Offers {
    @Retry(maxRetries = 2, delay = 100, jitter = 0)
    suspend fun retry(server: Server) = server.answer().trim()

    @Retry(maxRetries = 2, delay = 100, jitter = 0, on = "isPending")
    suspend fun poll(server: Server) = server.answer().trim()

    @Retry(maxRetries = 2, delay = 100, jitter = 0)
    @Idempotent
    @Classify(failIf = "isPending")
    suspend fun classified(server: Server) = server.answer().trim()

    @Retry(maxRetries = 2, jitter = 0)
    suspend fun checkout(stock: Server, payments: Server): String = stock.answer() + charge(payments) + stock.answer()

    @Idempotent(false)
    suspend fun charge(server: Server) = server.answer().trim()

    @Timeout(500)
    suspend fun timeout(server: Server) = server.answer().trim()

    @CircuitBreaker(requestVolumeThreshold = 2, delay = 5_000)
    suspend fun breaker(server: Server) = server.answer().trim()

    @Bulkhead(value = 1, waitingTaskQueue = 1)
    suspend fun bulkhead(server: Server) = server.answer().trim()

    @RateLimit(value = 2, window = 60)
    suspend fun rate(server: Server) = server.answer().trim()

    @Locked("offers")
    suspend fun lock(server: Server) = server.answer().trim()

    @Hedge(delay = 100)
    suspend fun hedge(server: Server) = server.answer().trim()

    @Fallback(fallbackMethod = "cached")
    suspend fun fallback(server: Server) = server.answer().trim()

    @Fallback(fallbackMethod = "constant")
    suspend fun plain(server: Server) = server.answer().trim()

    @Fallback(Cached::class)
    suspend fun handler(server: Server) = server.answer().trim()

    @Fallback(lastKnownGood = true)
    suspend fun stale(server: Server) = server.answer().trim()

    @Redundant(alternates = ["other"])
    suspend fun alternate(server: Server) = server.answer().trim()

    @Fallback(fallbackMethod = "cached")
    @Retry(maxRetries = 2, delay = 100, jitter = 0)
    @CircuitBreaker
    @Timeout(500)
    @Locked("offers")
    @Bulkhead(value = 1, waitingTaskQueue = 1)
    suspend fun all(server: Server) = server.answer().trim()

    private fun isPending(result: String) = result == "pending"

    private suspend fun cached(server: Server, failure: Exception) = other(server)

    private suspend fun other(server: Server) = yield().let { "cached" }

    private fun constant(server: Server, failure: Exception) = "cached"

    class Cached : FallbackHandler<String> {
        override fun handle(call: FailedCall) = "cached".also { check(call.arguments().single() is Server) }
    }
}

/** The rows of the matrix, with the attempts of a call that always fails, and whether it gets an answer anyway. */
enum class Policy(val call: suspend Offers.(Server) -> String, val attempts: Int, val answers: Boolean) {
    RETRY({ retry(it) }, 3, false),
    POLL({ poll(it) }, 3, false),
    CLASSIFIED({ classified(it) }, 3, false),
    TIMEOUT({ timeout(it) }, 1, false),
    BREAKER({ breaker(it) }, 1, false),
    BULKHEAD({ bulkhead(it) }, 1, false),
    RATE({ rate(it) }, 1, false),
    LOCK({ lock(it) }, 1, false),
    HEDGE({ hedge(it) }, 1, false),
    FALLBACK({ fallback(it) }, 1, true),
    PLAIN({ plain(it) }, 1, true),
    HANDLER({ handler(it) }, 1, true),
    STALE({ stale(it) }, 1, false),
    ALTERNATE({ alternate(it) }, 1, true),
    ALL({ all(it) }, 3, true),
}

/** Counts the calls that were let in while another was still running. */
class Exclusive {
    private val inside = AtomicInteger()
    val overlaps = AtomicInteger()

    @Retry(maxRetries = 2, jitter = 0)
    @Timeout(600_000)
    @Bulkhead(value = 1, waitingTaskQueue = 100)
    suspend fun call(server: Server): String {
        if (inside.incrementAndGet() > 1) overlaps.incrementAndGet()
        try {
            return server.answer()
        } finally {
            inside.decrementAndGet()
        }
    }
}

@CircuitBreaker(name = "nested")
@Bulkhead(name = "nested", value = 1, waitingTaskQueue = 0)
class NestedOffers {
    suspend fun outer(server: Server) = server.answer() + " and " + inner(server)

    suspend fun inner(server: Server) = server.answer()
}

class Holder {
    @Timeout(600_000)
    @Locked(value = "holder", maxWait = 0)
    suspend fun call(body: suspend () -> Any?) = body()
}
