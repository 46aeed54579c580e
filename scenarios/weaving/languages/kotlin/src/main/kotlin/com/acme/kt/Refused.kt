package com.acme.kt

import dev.reknit.Retry
import kotlinx.coroutines.delay

/** What is refused by name. */
class RefusedSuspending(@dev.reknit.Ephemeral private val script: Script) {
    @dev.reknit.Checkpointed
    suspend fun rolledBack() = delay(1)

    @dev.reknit.Fallback(fallbackMethod = "text")
    suspend fun number() = script.attempt()

    suspend fun text() = "none"

    @Retry
    suspend fun SequenceScope<Int>.yields() = yield(1)

    @Retry
    suspend fun kotlinx.coroutines.flow.FlowCollector<Int>.emits() = emit(1)
}

/** A value class in a signature changes the name of the method. */
class RefusedFallback {
    @dev.reknit.Fallback(fallbackMethod = "otherwise")
    fun convert(cents: Cents): Long = throw IllegalStateException(cents.toString())

    fun otherwise(cents: Cents): Long = cents.value
}

class RefusedInline {
    @Retry
    inline fun plain(wide: Long = 0, body: () -> Int) = body() + wide

    @Retry
    inline fun <reified T> reified(value: Any = "") = value as T

    @Retry
    suspend inline fun suspending(server: Server) = server.answer().trim()

    @Retry
    suspend inline fun tailCall(server: Server) = server.answer()

    @Retry
    private suspend inline fun hidden(server: Server) = server.answer().trim()

    @Retry
    fun plain() = plain { 1 }

    @Retry
    fun namesake() = namesake { error("failed") }

    @Retry
    suspend fun caller(server: Server) = suspending(server)
}

inline fun namesake(body: () -> Int) = body()

fun interface Retried {
    @Retry
    suspend fun call(): String
}

class RefusedAdapter {
    fun ofValue(function: suspend () -> String) = Retried(function)

    fun ofReference(server: Server) = Retried(server::answer)
}
