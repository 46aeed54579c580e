package com.acme.kt

import dev.reknit.*
import kotlin.Result
import kotlinx.coroutines.yield

@Retry(maxRetries = 2, jitter = 0)
annotation class Thrice

@JvmInline
value class Name(val text: String)

@Thrice
suspend fun Server.topLevel(wide: Long) = answer().trim()

@Thrice
suspend fun topLevelResult(): Result<String?> = Result.success(null)

interface Contract {
    @Thrice
    suspend fun inherited(server: Server): String

    @Thrice
    suspend fun withBody(server: Server) = server.answer().trim()
}

interface Generic<T> {
    suspend fun get(server: Server): T
}

open class Functions : Contract, Generic<Result<String>> {
    override suspend fun inherited(server: Server) = server.answer().trim()

    @Thrice
    override suspend fun get(server: Server) = Result.success(server.answer())

    @Thrice
    open suspend fun overridable(server: Server) = server.answer().trim()

    @Thrice
    suspend fun tailCall(server: Server) = server.answer()

    @Thrice
    private suspend fun hidden(wide: Double, server: Server) = server.answer().trim()

    suspend fun callsPrivate(server: Server) = hidden(1.0, server)

    @Thrice
    suspend fun defaults(server: Server, suffix: String = "") = server.answer() + suffix

    @Thrice
    suspend fun recursive(server: Server, depth: Int): String =
        if (depth == 0) server.answer() else recursive(server, depth - 1).trim()

    @Thrice
    suspend fun name(server: Server) = Name(server.answer())

    @Thrice
    suspend fun <T> result(value: T) = Result.success(value)

    @Thrice
    suspend fun noName(): Name? = null

    @Thrice
    suspend fun noResult(): Result<String>? = null

    @Thrice
    suspend fun failed(): Result<String> = Result.failure(Busy(1))

    @Thrice
    suspend fun cents() = Cents(7)

    @Thrice
    suspend fun optional(task: Runnable?) = task?.run()

    suspend fun valueClasses() =
        listOf(result(null), result(result(1)), topLevelResult(), noName(), noResult(), failed(), cents().value)

    @Fallback(fallbackMethod = "ignore")
    suspend fun unit(server: Server) {
        server.answer()
    }

    private fun ignore(server: Server) {}

    @Fallback(fallbackMethod = "zero")
    suspend fun length(server: Server) = server.answer().length

    private fun zero(server: Server) = 0

    @LeaderOnly("report")
    suspend fun leading(server: Server, answers: MutableList<String>) {
        answers += server.answer()
    }

    @Locked("offers")
    suspend fun reenters(server: Server) = yield().let { Offers().all(server) }

    @Timeout(value = 500, mode = TimeoutMode.DETACH)
    suspend fun detached(server: Server) = server.answer()

    @Timeout(500)
    suspend fun lateResource(server: Server, onClose: Runnable) =
        runCatching { server.answer() }.let { AutoCloseable(onClose::run) }

    companion object {
        @JvmStatic
        @Thrice
        suspend fun ofCompanion(server: Server) = server.answer().trim()
    }
}

class Overriding : Functions() {
    @Thrice
    override suspend fun overridable(server: Server) = super.overridable(server).trim()
}

@Retry(maxRetries = 2, jitter = 0)
class OnClass {
    suspend fun outer(server: Server) = inner(server).trim()

    suspend fun inner(server: Server) = server.answer().trim()
}

/** Each makes three attempts. */
enum class SuspendPlace(val call: suspend (Server) -> String) {
    TOP_LEVEL({ it.topLevel(1) }),
    INTERFACE({ Functions().inherited(it) }),
    INTERFACE_BODY({ Functions().withBody(it) }),
    GENERIC({ Functions().get(it).getOrThrow() }),
    OPEN({ Functions().overridable(it) }),
    SUPER({ Overriding().overridable(it) }),
    TAIL_CALL({ Functions().tailCall(it) }),
    PRIVATE({ Functions().callsPrivate(it) }),
    DEFAULTS({ Functions().defaults(it) }),
    VALUE_CLASS({ Functions().name(it).text }),
    COMPANION({ Functions.ofCompanion(it) }),
    CLASS({ OnClass().outer(it) }),
}

class Mirrors(private val servers: List<Answering>) {
    @Redundant(from = "servers", accept = "isReady")
    @Idempotent
    private lateinit var failover: Answering

    @Redundant(from = "servers", timeout = 500)
    @Idempotent
    private lateinit var timed: Answering

    @Redundant(from = "servers", strategy = Strategy.FASTEST)
    @Idempotent
    private lateinit var fastest: Answering

    @Redundant(from = "servers", strategy = Strategy.VOTE)
    private lateinit var vote: Answering

    fun pools() = listOf(failover, timed, fastest, vote)

    private fun isReady(result: String) = result != "pending"
}
