package com.acme.kt

import dev.reknit.Retry
import kotlinx.coroutines.delay

/** What is refused by name. */
class RefusedSuspending(private val script: Script) {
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
