import dev.reknit.Checkpointed
import dev.reknit.Journaled
import dev.reknit.Retry

@Checkpointed
class Shop {
    private val item = Item()

    @Journaled
    fun add() = item.add()
}

@Retry(maxRetries = 2, jitter = 0)
internal suspend fun retried(body: suspend () -> Unit) = body()

suspend fun main() = retried { println("count " + Shop().add()) }
