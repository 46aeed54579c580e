import dev.reknit.Retry
import kotlinx.coroutines.runBlocking
import kotlinx.coroutines.yield
import org.junit.Test

class ShopTest {
    private val attempts = Item()

    @Test
    @Retry(maxRetries = 1, jitter = 0)
    fun retries() = runBlocking {
        retried {
            yield()
            check(attempts.add() >= 6)
        }
    }
}
