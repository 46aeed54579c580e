import dev.reknit.Retry

class Excluded {
    @Retry
    fun call() {}
}
