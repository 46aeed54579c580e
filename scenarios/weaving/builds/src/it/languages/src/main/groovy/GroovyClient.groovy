class GroovyClient {
    int attempts

    @dev.reknit.Retry(maxRetries = 2)
    void call() {
        if (++attempts < 6) throw new IOException()
    }
}
