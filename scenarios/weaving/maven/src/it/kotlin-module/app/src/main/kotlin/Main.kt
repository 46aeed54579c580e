import dev.reknit.Retry

private var attempts = 0

@Retry(jitter = 0)
fun fail() {
    attempts++
    error("down")
}

fun main() {
    runCatching(::fail)
    println("attempts: $attempts")
}
