package com.acme.kt

import dev.reknit.Key
import dev.reknit.Step
import dev.reknit.Workflow
import dev.reknit.workflow.Delivery
import dev.reknit.workflow.Workflows
import java.time.Duration
import java.util.concurrent.Callable
import java.util.concurrent.CopyOnWriteArrayList

/** Workflows with Kotlin's own types. Each wait replays the body from its records. */
class Baskets {
    @JvmInline
    value class Amount(val cents: Int)

    sealed interface Change

    data class Added(val article: String, val price: Amount) : Change

    object Closed : Change

    class Declined(val limit: Int) : RuntimeException()

    val effects: MutableList<String> = CopyOnWriteArrayList()

    fun add(article: String, cents: Int) = send(Added(article, Amount(cents)))

    fun close() = send(Closed)

    private fun send(change: Change): Delivery = Workflows.sendOrStart({ basket("ann") }, "change", change)

    @Workflow(name = "basket", failOn = [Declined::class])
    fun basket(@Key customer: String): String {
        var total = 0
        while (true) {
            when (val change = Workflows.receive("change", Change::class.java, Duration.ofDays(1)).orElse(Closed)) {
                is Added -> total += reserve(change).price.cents
                Closed -> break
            }
        }
        val cents = total
        val discount = runCatching { discount() }.getOrElse { (it as Declined).limit }
        return Workflows.startChild(Callable { pay(cents - discount) }).await()
    }

    @Step(undo = "release")
    fun reserve(item: Added): Added = item.also { effects += "reserve ${it.article}" }

    fun release(item: Added, returned: Boolean) {
        effects += "release ${item.article}"
    }

    @Step
    fun discount(): Int = throw Declined(1)

    @Workflow(failOn = [Declined::class])
    @Step
    fun pay(cents: Int): String = if (cents > 100) throw Declined(100) else "paid $cents"
}
